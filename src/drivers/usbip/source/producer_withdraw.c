/* The first part of a source's stop. While its disks are imported, it announces no devices and keeps
 * them bound, so that the port can flush and detach them. */
#include <linux/usb/ch9.h>
#include <stdio.h>

#include "drivers/usbip/source/binder_sysfs.h"
#include "drivers/usbip/source/producer_internal.h"
#include "drivers/usbip/usbip.h"

#define RESULT_WAIT (500 * YK_MS)
#define RELEASE_WAIT (YK_USBIP_WITHDRAW_MS * YK_MS - RESULT_WAIT)
#define DESCRIPTORS_MAX 4096

/* A bound device has no interfaces in sysfs. Some card readers have a class of their vendor. */
static bool may_be_disk(const char *busid, const char *devices)
{
    uint8_t bytes[DESCRIPTORS_MAX];
    char path[PATH_MAX];

    snprintf(path, sizeof path, "%s/%s/descriptors", devices, busid);

    FILE *file = fopen(path, "re");
    size_t size = file != NULL ? fread(bytes, 1, sizeof bytes, file) : 0;
    bool is_disk = size == 0 || size == sizeof bytes;

    for (size_t at = 0; at + USB_DT_INTERFACE_SIZE <= size && bytes[at] > 0; at += bytes[at]) {
        uint8_t class = bytes[at + offsetof(struct usb_interface_descriptor, bInterfaceClass)];

        is_disk |= bytes[at + 1] == USB_DT_INTERFACE &&
                   (class == USB_CLASS_MASS_STORAGE || class == USB_CLASS_VENDOR_SPEC);
    }
    if (file != NULL) {
        (void)fclose(file);
    }
    return is_disk;
}

/* Lists the imported disks that a stop unbinds. The binder's last scan may be too old. */
static bool find_disks(const struct producer *self, char busids[YK_REPORT_DETAIL_MAX])
{
    busids[0] = 0;
    for (size_t i = 0; i < self->binder.count; i++) {
        const struct yk_usbip_item *item = &self->binder.items[i];
        struct yk_usbip_device now = item->seen;

        yk_usbip_device_read(&now, item->busid, self->paths->devices);
        if (item->hold == YK_USBIP_BOUND && now.status == YK_USBIP_EXPORT_USED &&
            may_be_disk(item->busid, self->paths->devices)) {
            yk_append(busids, YK_REPORT_DETAIL_MAX, ", ", "%s", item->busid);
        }
    }
    return busids[0] != 0;
}

static void log_result(void *context, const struct yk_driver_port *port)
{
    const struct yk_driver_env *env = context;
    bool is_unflushed = yk_faults_has(port->faults, YK_FAULT_USB_NOT_FLUSHED);

    if (port->is_live && port->is_paired &&
        (is_unflushed || yk_faults_has(port->faults, YK_FAULT_USB_WAS_MOUNTED))) {
        env->log(env->host, YK_LOG_WARNING, "%s %s may be lost; see yoke why %s", port->id.text,
                 is_unflushed ? "could not flush a disk, so data"
                              : "has flushed a disk that is still mounted, so later writes",
                 port->id.text);
    }
}

void yk_usbip_producer_withdraw(struct producer *self, yk_time now)
{
    char busids[YK_REPORT_DETAIL_MAX];

    if (self->stage == YK_USBIP_OFFERING && find_disks(self, busids)) {
        self->env.log(self->env.host, YK_LOG_INFO,
                      "%s: waiting up to %d s for the port to flush and detach", busids,
                      YK_USBIP_WITHDRAW_MS / 1000);
        self->stage = YK_USBIP_AWAITING_RELEASE;
        self->stage_until = now + RELEASE_WAIT;
    } else if (self->stage == YK_USBIP_AWAITING_RELEASE && !find_disks(self, busids)) {
        self->stage = YK_USBIP_AWAITING_RESULT;
        self->stage_until = now + RESULT_WAIT;
    } else if (now >= self->stage_until) {
        if (self->stage == YK_USBIP_AWAITING_RESULT) {
            self->env.each_port(self->env.host, log_result, &self->env);
        }
        self->stage = YK_USBIP_WITHDRAWN;
        self->env.changed(self->env.host);
    }
}

void yk_usbip_producer_end_withdrawal(struct producer *self)
{
    char busids[YK_REPORT_DETAIL_MAX];

    self->stage = YK_USBIP_WITHDRAWN;
    if (find_disks(self, busids)) {
        self->env.log(self->env.host, YK_LOG_WARNING,
                      "%s: still imported, so unwritten data may be lost; if it is a disk, "
                      "unmount it on the importing host and check its file system",
                      busids);
    }
}

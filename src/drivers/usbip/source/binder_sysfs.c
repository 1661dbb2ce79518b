#include "drivers/usbip/source/binder_sysfs.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <linux/usb/ch9.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/file.h"
#include "base/sysfs.h"

#define WORD_MAX 256 /* bytes of a file with a single value */
#define TABLE_MAX 4096
#define CLASS_HUB 9

/* ---- scanning */

static unsigned long read_number(const char *folder, const char *busid, const char *name, int base)
{
    char text[WORD_MAX];

    yk_sysfs_line(text, sizeof text, "%s/%s/%s", folder, busid, name);
    return strtoul(text, NULL, base);
}

/* Reads the target of one of the device's links; "" when there is none. */
static void read_link(const char *folder, const char *busid, const char *name, char out[PATH_MAX])
{
    char path[PATH_MAX];
    ssize_t got = -1;

    if (snprintf(path, sizeof path, "%s/%s%s", folder, busid, name) < (int)sizeof path) {
        got = readlink(path, out, PATH_MAX - 1);
    }
    out[got > 0 ? got : 0] = 0;
}

void yk_usbip_device_read(struct yk_usbip_device *seen, const char *busid, const char *devices)
{
    char text[PATH_MAX];
    const char *slash;
    uint32_t devnum = (uint32_t)read_number(devices, busid, "devnum", 10);

    read_link(devices, busid, "", text);
    seen->unsettled = devnum == 0 && text[0] != 0; /* the kernel sets it to 0 during a reset */
    if (seen->unsettled) {
        return;
    }
    memset(seen, 0, sizeof *seen);
    seen->devnum = devnum;
    seen->present = devnum != 0;
    if (!seen->present) {
        return;
    }
    seen->imported = strstr(text, "/vhci_hcd") != NULL;
    seen->hub = read_number(devices, busid, "bDeviceClass", 16) == CLASS_HUB;
    seen->vendor = (uint16_t)read_number(devices, busid, "idVendor", 16);
    seen->product = (uint16_t)read_number(devices, busid, "idProduct", 16);
    seen->urbs = (uint32_t)read_number(devices, busid, "urbnum", 10);
    yk_sysfs_line(seen->serial, sizeof seen->serial, "%s/%s/serial", devices, busid);
    read_link(devices, busid, "/driver", text);
    slash = strrchr(text, '/');
    snprintf(seen->driver, sizeof seen->driver, "%.*s", YK_USBIP_DRIVER_MAX - 1,
             slash != NULL ? slash + 1 : text);
    if (strcmp(seen->driver, YK_USBIP_HOST_DRIVER) == 0) {
        seen->status = (unsigned)read_number(devices, busid, "usbip_status", 10);
    }
}

void yk_usbip_devices_each(const char *devices, void *owner,
                           void (*found)(void *owner, const char *busid,
                                         const struct yk_usbip_device *device))
{
    struct dirent **entries = NULL;
    int count = scandir(devices, &entries, NULL, versionsort);

    for (int i = 0; i < count; i++) {
        struct yk_usbip_device device = {.present = false};
        char busid[YK_USBIP_BUSID_MAX + 1];

        if (yk_usbip_busid_parse(busid, yk_slice_of(entries[i]->d_name))) {
            yk_usbip_device_read(&device, busid, devices);
        }
        if (device.present && !device.hub && !device.imported) {
            found(owner, busid, &device);
        }
        free(entries[i]);
    }
    free(entries);
}

void yk_usbip_device_name(char *out, size_t capacity, const char *busid, const char *devices)
{
    yk_sysfs_line(out, capacity, "%s/%s/product", devices, busid);
}

bool yk_usbip_table_has(struct yk_slice text, const char *busid, size_t *count)
{
    struct yk_slice wanted = yk_slice_of(busid);
    size_t start = 0;
    bool has = false;

    *count = 0;
    for (size_t i = 0; i <= text.size; i++) {
        if (i < text.size && text.data[i] != ' ' && text.data[i] != '\n') {
            continue;
        }
        if (i > start) {
            has = has || yk_slice_equal((struct yk_slice){text.data + start, i - start}, wanted);
            ++*count;
        }
        start = i + 1;
    }
    return has;
}

void yk_usbip_binder_scan(struct yk_usbip_binder *binder, const struct yk_usbip_paths *paths)
{
    char table[TABLE_MAX];

    binder->loaded = access(paths->host_driver, F_OK) == 0;
    yk_sysfs_line(table, sizeof table, "%s/match_busid", paths->host_driver);
    for (size_t i = 0; i < binder->count; i++) {
        struct yk_usbip_item *item = &binder->items[i];

        yk_usbip_device_read(&item->seen, item->busid, paths->devices);
        item->seen.in_table =
            yk_usbip_table_has(yk_slice_of(table), item->busid, &binder->table_used);
    }
}

/* ---- steps */

int yk_usbip_binder_act(enum yk_usbip_step step, const char *busid,
                        const struct yk_usbip_paths *paths)
{
    const char *host = paths->host_driver;
    char path[PATH_MAX], driver[PATH_MAX], text[YK_USBIP_BUSID_MAX + sizeof "add "];
    int size = 0;

    snprintf(text, sizeof text, "%s%s", step == YK_USBIP_ENTER ? "add " : "", busid);
    switch (step) {
    case YK_USBIP_ENTER:
        size = snprintf(path, sizeof path, "%s/match_busid", host);
        break;
    case YK_USBIP_REMOVE: /* writing "del BUSID" never removes an added busid */
        size = snprintf(path, sizeof path, "%s/rebind", host);
        break;
    case YK_USBIP_ACQUIRE:
        /* Another source may bind it at any moment, so name the driver that it is taken from. */
        read_link(paths->devices, busid, "/driver", driver);
        if (strcmp(yk_file_base(driver), YK_USBIP_HOST_DRIVER) == 0) {
            return EBUSY;
        }
        size = snprintf(path, sizeof path, "%s/%s/%s/unbind", paths->devices, busid, driver);
        break;
    case YK_USBIP_BIND:
        size = snprintf(path, sizeof path, "%s/bind", host);
        break;
    case YK_USBIP_UNBIND:
        size = snprintf(path, sizeof path, "%s/unbind", host);
        break;
    /* Binds the generic "usb" driver, which lets each interface find its own driver. */
    case YK_USBIP_RETURN:
        size = snprintf(path, sizeof path, "%.*s/usb/bind", (int)(strrchr(host, '/') - host), host);
        break;
    case YK_USBIP_REST:
    case YK_USBIP_SAVE_JOURNAL:
        return EINVAL;
    }
    return size < (int)sizeof path ? yk_sysfs_write(text, "%s", path) : ENAMETOOLONG;
}

#define DESCRIPTORS_MAX 4096

/* A bound device has no interfaces in sysfs. Some card readers have a class of their vendor. */
bool yk_usbip_may_be_disk(const char *busid, const char *devices)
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

#include "drivers/usbip/sockets.h"

#include <stdio.h>

#include "base/file.h"
#include "drivers/usbip/binder_sysfs.h"
#include "drivers/usbip/sysfs.h"

#define ROOT_HUB "usb"
#define PORT_INFIX "-port"

static const struct yk_usbip_identity any_device;

struct search {
    struct yk_usbip_settings *settings;
    struct yk_usbip_binder *binder;
    const char *devices;
    struct yk_usbip_skipped *skipped;
};

/* The kernel names the port of 1-2 "usb1-port2", and that of 1-2.3 "1-2-port3". */
static bool is_peer(const char *socket, const char *busid, const char *devices)
{
    const char *dot = strrchr(socket, '.'), *end = dot != NULL ? dot : strchr(socket, '-');
    char peer[PATH_MAX], port[YK_USBIP_BUSID_MAX + sizeof ROOT_HUB PORT_INFIX];

    if (end == NULL || !yk_sysfs_resolve(peer, "%s/%s/port/peer", devices, busid)) {
        return false;
    }
    snprintf(port, sizeof port, "%s%.*s" PORT_INFIX "%s", dot != NULL ? "" : ROOT_HUB,
             (int)(end - socket), socket, end + 1);
    return strcmp(yk_file_base(peer), port) == 0;
}

bool yk_usbip_socket_has(const char *socket, const char *busid, const char *devices)
{
    char upstream[YK_USBIP_BUSID_MAX + 1];

    snprintf(upstream, sizeof upstream, "%s", busid);
    while (strcmp(upstream, socket) != 0 && !is_peer(socket, upstream, devices)) {
        char *dot = strrchr(upstream, '.');

        if (dot == NULL) {
            return false;
        }
        *dot = 0;
    }
    return true;
}

static bool is_in_sockets(const struct search *search, const char *busid)
{
    for (size_t i = 0; i < search->settings->socket_count; i++) {
        if (yk_usbip_socket_has(search->settings->sockets[i], busid, search->devices)) {
            return true;
        }
    }
    return false;
}

/* True when one of the first `count` exports has this bus ID. */
static bool is_listed(const struct yk_usbip_settings *settings, size_t count, const char *busid)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(settings->exports[i].busid, busid) == 0) {
            return true;
        }
    }
    return false;
}

/* Of two sources whose sockets overlap, the one whose bind succeeds keeps the device. One of ours
 * that a user has unbound and bound again stays ours. */
static bool is_foreign(const struct search *search, const char *busid,
                       const struct yk_usbip_device *device)
{
    const struct yk_usbip_item *item = yk_usbip_binder_find(search->binder, busid);

    return strcmp(device->driver, YK_USBIP_HOST_DRIVER) == 0 &&
           (item == NULL ||
            (item->hold == YK_USBIP_NOT_OURS && item->last_bound != device->devnum));
}

static bool has_left(const struct search *search, const char *busid)
{
    struct yk_usbip_device device = {.present = false};

    yk_usbip_device_read(&device, busid, search->devices);
    return !device.unsettled &&
           (!yk_usbip_device_is(&device, &any_device) || is_foreign(search, busid, &device));
}

static void remove_departed(const struct search *search)
{
    struct yk_usbip_settings *settings = search->settings;
    size_t kept = 0;

    for (size_t i = 0; i < settings->count; i++) {
        const struct yk_usbip_export export = settings->exports[i];

        if (export.is_in_socket && is_listed(settings, kept, export.busid)) {
            continue; /* an entry of "busids" has found it meanwhile */
        }
        if (export.is_in_socket && has_left(search, export.busid)) {
            yk_usbip_binder_find(search->binder, export.busid)->wanted = false;
        } else {
            settings->exports[kept++] = export;
        }
    }
    settings->count = kept;
}

static void note(char first[YK_USBIP_BUSID_MAX + 1], const char *busid)
{
    if (first[0] == 0) {
        snprintf(first, YK_USBIP_BUSID_MAX + 1, "%s", busid);
    }
}

static void consider(void *owner, const char *busid, const struct yk_usbip_device *device)
{
    const struct search *search = owner;
    struct yk_usbip_settings *settings = search->settings;

    if (is_listed(settings, settings->count, busid) || !is_in_sockets(search, busid)) {
        return;
    }
    if (is_foreign(search, busid, device)) {
        note(search->skipped->foreign, busid);
    } else if (settings->count == YK_USBIP_BUSIDS_MAX ||
               !yk_usbip_binder_want(search->binder, busid, &any_device)) {
        note(search->skipped->surplus, busid);
    } else {
        struct yk_usbip_export *export = &settings->exports[settings->count++];

        *export = (struct yk_usbip_export){.is_in_socket = true};
        note(export->busid, busid);
    }
}

void yk_usbip_sockets_update(struct yk_usbip_settings *settings, struct yk_usbip_binder *binder,
                             const struct yk_usbip_paths *paths, struct yk_usbip_skipped *skipped)
{
    struct search search = {settings, binder, paths->devices, skipped};

    *skipped = (struct yk_usbip_skipped){.foreign = ""};
    if (settings->socket_count == 0) {
        return;
    }
    remove_departed(&search);
    /* After a restart, the journal's devices come first: they may be imported. */
    for (size_t i = 0; i < binder->count; i++) {
        const struct yk_usbip_item *item = &binder->items[i];

        if (!item->wanted && item->hold != YK_USBIP_NOT_OURS && !has_left(&search, item->busid)) {
            consider(&search, item->busid, &item->seen);
        }
    }
    yk_usbip_devices_each(paths->devices, &search, consider);
}

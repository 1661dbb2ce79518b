#include "drivers/usbip/source/sockets.h"

#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/file.h"
#include "drivers/usbip/source/binder_sysfs.h"

#define PORT_INFIX "-port"

static const struct yk_usbip_identity any_device;

struct search {
    struct yk_usbip_settings *settings;
    struct yk_usbip_binder *binder;
    const char *devices;
    struct yk_usbip_skipped *skipped;
};

unsigned long yk_usbip_socket_split(char hub[YK_USBIP_HUB_MAX], const char *socket)
{
    const char *dot = strrchr(socket, '.'),
               *end = dot != NULL ? dot : socket + strcspn(socket, "-");

    snprintf(hub, YK_USBIP_HUB_MAX, "%s%.*s", dot != NULL ? "" : YK_USBIP_ROOT_HUB,
             (int)(end - socket), socket);
    return *end != 0 ? strtoul(end + 1, NULL, 10) : 0;
}

bool yk_usbip_socket_join(char socket[YK_USBIP_BUSID_MAX + 1], const char *hub,
                          unsigned long number)
{
    bool is_root = strncmp(hub, YK_USBIP_ROOT_HUB, strlen(YK_USBIP_ROOT_HUB)) == 0;
    char text[PATH_MAX];

    snprintf(text, sizeof text, "%s%c%lu", hub + (is_root ? strlen(YK_USBIP_ROOT_HUB) : 0),
             is_root ? '-' : '.', number);
    return yk_usbip_busid_parse(socket, yk_slice_of(text));
}

/* Even while a socket is empty, the link HUB/INTERFACE/HUB-portN/peer points to the other
 * HUB-portN. */
bool yk_usbip_socket_peer(char peer[YK_USBIP_BUSID_MAX + 1], const char *socket,
                          const char *devices)
{
    char hub[YK_USBIP_HUB_MAX], pattern[PATH_MAX], target[PATH_MAX] = "";
    const char *infix = NULL;
    unsigned long number = yk_usbip_socket_split(hub, socket);
    glob_t found = {0};

    snprintf(pattern, sizeof pattern, "%s/%s/*:*/%s" PORT_INFIX "%lu/peer", devices, hub, hub,
             number);
    if (glob(pattern, 0, NULL, &found) == 0 &&
        readlink(found.gl_pathv[0], target, sizeof target - 1) > 0) {
        infix = strstr(yk_file_base(target), PORT_INFIX);
    }
    globfree(&found);
    if (infix == NULL) {
        return false;
    }
    target[infix - target] = '\0';
    return yk_usbip_socket_join(peer, yk_file_base(target),
                                strtoul(infix + strlen(PORT_INFIX), NULL, 10));
}

static bool is_at_or_behind(const char *socket, const char *busid)
{
    size_t size = strlen(socket);

    return strncmp(busid, socket, size) == 0 && (busid[size] == 0 || busid[size] == '.');
}

bool yk_usbip_socket_has(const char *socket, const char *busid, const char *devices)
{
    char peer[YK_USBIP_BUSID_MAX + 1];

    return is_at_or_behind(socket, busid) ||
           (yk_usbip_socket_peer(peer, socket, devices) && is_at_or_behind(peer, busid));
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

#include "drivers/usbip/source/locate.h"

#include "drivers/usbip/source/binder_sysfs.h"

/* The search for one export's device. */
struct search {
    const struct yk_usbip_settings *settings;
    const struct yk_usbip_export *export;
    struct yk_usbip_binder *binder;
    char found[YK_USBIP_BUSID_MAX + 1];
    int rank; /* of what was found; 0: nothing */
};

/* True when another export has this socket, or names this device more exactly. */
static bool belongs_to_another(const struct search *search, const char *busid,
                               const struct yk_usbip_device *device)
{
    for (size_t i = 0; i < search->settings->count; i++) {
        const struct yk_usbip_export *other = &search->settings->exports[i];
        bool is_more_exact = other->is_anywhere && other->identity.serial[0] != 0 &&
                             search->export->identity.serial[0] == 0;

        if ((!other->is_in_socket && strcmp(other->busid, busid) == 0) ||
            (is_more_exact && yk_usbip_device_is(device, &other->identity))) {
            return true;
        }
    }
    return false;
}

/* Of equal devices: the one that we held before a restart, else one that nobody exports. */
static void consider(void *owner, const char *busid, const struct yk_usbip_device *device)
{
    struct search *search = owner;
    const struct yk_usbip_item *item = yk_usbip_binder_find(search->binder, busid);
    int rank = item != NULL && item->hold != YK_USBIP_NOT_OURS     ? 3
               : strcmp(device->driver, YK_USBIP_HOST_DRIVER) != 0 ? 2
                                                                   : 1;

    if (rank > search->rank && yk_usbip_device_is(device, &search->export->identity) &&
        !belongs_to_another(search, busid, device)) {
        strcpy(search->found, busid);
        search->rank = rank;
    }
}

static bool has_left(const struct yk_usbip_export *export, const struct yk_usbip_paths *paths)
{
    struct yk_usbip_device device = {.present = false};

    yk_usbip_device_read(&device, export->busid, paths->devices);
    return !device.unsettled && !yk_usbip_device_is(&device, &export->identity);
}

void yk_usbip_locate(struct yk_usbip_settings *settings, struct yk_usbip_binder *binder,
                     const struct yk_usbip_paths *paths)
{
    for (size_t i = 0; i < settings->count; i++) {
        struct yk_usbip_export *export = &settings->exports[i];
        struct yk_usbip_item *item = yk_usbip_binder_find(binder, export->busid);

        if (export->is_anywhere && item != NULL && has_left(export, paths)) {
            item->wanted = false;
            export->busid[0] = 0;
        }
    }
    for (size_t i = 0; i < settings->count; i++) {
        struct yk_usbip_export *export = &settings->exports[i];
        struct search search = {.settings = settings, .export = export, .binder = binder};

        if (export->busid[0] == 0) {
            yk_usbip_devices_each(paths->devices, &search, consider);
        }
        if (search.rank > 0 && yk_usbip_binder_want(binder, search.found, &export->identity)) {
            strcpy(export->busid, search.found);
        }
    }
}

#include "setup/usb_socket.h"

#include <dirent.h>
#include <stdlib.h>

#include "base/sysfs.h"
#include "command/print.h"
#include "drivers/usbip/source/binder_sysfs.h"
#include "drivers/usbip/source/sockets.h"

/* A root hub or an external one. */
struct hub {
    char name[YK_USBIP_HUB_MAX];
    struct yk_usbip_device device;
    unsigned long socket_count; /* 0: unknown */
};

static bool is_root(const char *hub)
{
    return strncmp(hub, YK_USBIP_ROOT_HUB, strlen(YK_USBIP_ROOT_HUB)) == 0;
}

static void read_hub(struct hub *hub)
{
    char text[16];

    yk_usbip_device_read(&hub->device, hub->name, yk_usbip_paths->devices);
    yk_sysfs_line(text, sizeof text, "%s/%s/maxchild", yk_usbip_paths->devices, hub->name);
    hub->socket_count = strtoul(text, NULL, 10);
}

bool yk_usb_socket_check(const char *socket, struct yk_refusal *why)
{
    struct hub hub = {0};
    unsigned long number = yk_usbip_socket_split(hub.name, socket);
    const char *kind = is_root(hub.name) ? "bus" : "hub";
    const char *name = hub.name + (is_root(hub.name) ? strlen(YK_USBIP_ROOT_HUB) : 0);

    read_hub(&hub);
    if (hub.device.imported) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "--socket: %s holds devices that this host imports; add the source on the "
                         "host where they are plugged in",
                         socket);
    }
    if (hub.socket_count > 0 && number > hub.socket_count) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "--socket: this host has no socket %s, because %s %s ends at socket %lu; "
                         "list the sockets with \"yoke add usb-device\"",
                         socket, kind, name, hub.socket_count);
    }
    if (!hub.device.hub) {
        yk_print_error("warning: --socket: this host has no socket %s until %s %s is connected; "
                       "list the sockets with \"yoke add usb-device\"",
                       socket, kind, name);
    }
    return true;
}

static bool is_empty(const char *socket)
{
    struct yk_usbip_device device = {.present = false};

    yk_usbip_device_read(&device, socket, yk_usbip_paths->devices);
    return !device.present && !device.unsettled;
}

/* Calls `found` for each hub, and for each root hub if `with_roots`. */
static void each_hub(bool with_roots, void *owner,
                     void (*found)(void *owner, const char *name,
                                   const struct yk_usbip_device *hub))
{
    struct dirent **entries = NULL;
    int count = scandir(yk_usbip_paths->devices, &entries, NULL, versionsort);

    for (int i = 0; i < count; i++) {
        struct yk_usbip_device device = {.present = false};
        const char *name = entries[i]->d_name;

        yk_usbip_device_read(&device, name, yk_usbip_paths->devices);
        if (device.hub && !device.imported && (with_roots || !is_root(name))) {
            found(owner, name, &device);
        }
        free(entries[i]);
    }
    free(entries);
}

void yk_usb_hubs_each(void *owner, void (*found)(void *owner, const char *busid,
                                                 const struct yk_usbip_device *hub))
{
    each_hub(false, owner, found);
}

/* Prints an external hub, and adds a hub's empty sockets to `owner`, each under one bus ID. */
static void list_hub(void *owner, const char *name, const struct yk_usbip_device *device)
{
    char socket[YK_USBIP_BUSID_MAX + 1], peer[YK_USBIP_BUSID_MAX + 1], product[128];
    struct hub hub = {0};

    (void)device;
    snprintf(hub.name, sizeof hub.name, "%.*s", YK_USBIP_BUSID_MAX, name);
    read_hub(&hub);
    if (!is_root(name)) {
        yk_usbip_device_name(product, sizeof product, name, yk_usbip_paths->devices);
        yk_print(stderr, "  " YK_USB_SOCKET_PREFIX "%s  %s (a hub, with all devices behind it)",
                 name, product);
    }
    for (unsigned long number = 1; number <= hub.socket_count; number++) {
        if (yk_usbip_socket_join(socket, name, number) && is_empty(socket) &&
            (!yk_usbip_socket_peer(peer, socket, yk_usbip_paths->devices) ||
             (strverscmp(socket, peer) < 0 && is_empty(peer)))) {
            yk_append(owner, YK_PRINT_MAX, ", ", "%s", socket);
        }
    }
}

void yk_usb_sockets_print(void)
{
    char empty[YK_PRINT_MAX] = "";

    each_hub(true, empty, list_hub);
    if (empty[0] != '\0') {
        yk_print(stderr, "  empty sockets: %s", empty);
    }
}

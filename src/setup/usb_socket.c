#include "setup/usb_socket.h"

#include <dirent.h>
#include <glob.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/file.h"
#include "command/print.h"
#include "drivers/usbip/binder_sysfs.h"
#include "drivers/usbip/sockets.h"
#include "drivers/usbip/sysfs.h"

#define ROOT_PREFIX "usb" /* sysfs calls the root hub of bus 1 "usb1" */
#define PORT_INFIX "-port"

/* A root hub or an external one. */
struct hub {
    char name[YK_USBIP_BUSID_MAX + sizeof ROOT_PREFIX];
    struct yk_usbip_device device;
    unsigned long socket_count; /* 0: unknown */
};

static bool is_root(const char *hub)
{
    return strncmp(hub, ROOT_PREFIX, strlen(ROOT_PREFIX)) == 0;
}

/* False if the result is too long for a bus ID. */
static bool name_socket(char out[YK_USBIP_BUSID_MAX + 1], const char *hub, unsigned long number)
{
    char text[PATH_MAX];

    snprintf(text, sizeof text, "%s%c%lu", hub + (is_root(hub) ? strlen(ROOT_PREFIX) : 0),
             is_root(hub) ? '-' : '.', number);
    return yk_usbip_busid_parse(out, yk_slice_of(text));
}

static void read_hub(struct hub *hub)
{
    char text[16];

    yk_usbip_device_read(&hub->device, hub->name, yk_usbip_paths->devices);
    yk_sysfs_line(text, sizeof text, "%s/%s/maxchild", yk_usbip_paths->devices, hub->name);
    hub->socket_count = strtoul(text, NULL, 10);
}

/* Reads the hub that a valid socket belongs to, and returns the socket's number there. */
static unsigned long find_hub(struct hub *hub, const char *socket)
{
    const char *dot = strrchr(socket, '.'), *end = dot != NULL ? dot : strchr(socket, '-');

    *hub = (struct hub){0};
    snprintf(hub->name, sizeof hub->name, "%s%.*s", dot != NULL ? "" : ROOT_PREFIX,
             (int)(end - socket), socket);
    read_hub(hub);
    return strtoul(end + 1, NULL, 10);
}

bool yk_usb_socket_check(const char *socket, struct yk_refusal *why)
{
    struct hub hub;
    unsigned long number = find_hub(&hub, socket);
    const char *kind = is_root(hub.name) ? "bus" : "hub";
    const char *name = hub.name + (is_root(hub.name) ? strlen(ROOT_PREFIX) : 0);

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

/* A USB 3 socket has a second bus ID for slower devices. Even while it is empty, the link
 * HUB/INTERFACE/HUB-portN/peer points to the other HUB-portN. */
static bool find_peer(char peer[YK_USBIP_BUSID_MAX + 1], const char *socket)
{
    char pattern[PATH_MAX], target[PATH_MAX] = "", *infix = NULL;
    struct hub hub;
    unsigned long number = find_hub(&hub, socket);
    glob_t found = {0};

    snprintf(pattern, sizeof pattern, "%s/%s/*:*/%s" PORT_INFIX "%lu/peer", yk_usbip_paths->devices,
             hub.name, hub.name, number);
    if (glob(pattern, 0, NULL, &found) == 0 &&
        readlink(found.gl_pathv[0], target, sizeof target - 1) > 0) {
        infix = strstr(yk_file_base(target), PORT_INFIX);
    }
    globfree(&found);
    if (infix == NULL) {
        return false;
    }
    *infix = '\0';
    return name_socket(peer, yk_file_base(target), strtoul(infix + strlen(PORT_INFIX), NULL, 10));
}

bool yk_usb_socket_contains(const char *socket, const char *busid)
{
    char peer[YK_USBIP_BUSID_MAX + 1];

    return yk_usbip_socket_has(socket, busid, yk_usbip_paths->devices) ||
           (find_peer(peer, socket) && yk_usbip_socket_has(peer, busid, yk_usbip_paths->devices));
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
        if (name_socket(socket, name, number) && is_empty(socket) &&
            (!find_peer(peer, socket) || (strverscmp(socket, peer) < 0 && is_empty(peer)))) {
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

/* sockets.h - exports whatever is plugged into the configured sockets, also behind hubs. */
#pragma once

#include "drivers/usbip/places.h"
#include "drivers/usbip/source/producer_settings.h"

#define YK_USBIP_ROOT_HUB "usb" /* sysfs calls the root hub of bus 1 "usb1" */
#define YK_USBIP_HUB_MAX (YK_USBIP_BUSID_MAX + sizeof YK_USBIP_ROOT_HUB)

/* The first device in the sockets that is not exported, for each reason; "": none. */
struct yk_usbip_skipped {
    char foreign[YK_USBIP_BUSID_MAX + 1]; /* another source or program has bound it */
    char surplus[YK_USBIP_BUSID_MAX + 1]; /* the source has YK_USBIP_BUSIDS_MAX others */
};

/* Writes the name in sysfs of a socket's hub, and returns the socket's number there. */
unsigned long yk_usbip_socket_split(char hub[YK_USBIP_HUB_MAX], const char *socket);
/* The reverse. False if the result is too long for a bus ID. */
bool yk_usbip_socket_join(char socket[YK_USBIP_BUSID_MAX + 1], const char *hub,
                          unsigned long number);
/* A USB 3 socket has a bus ID on each of two buses. Finds the other one; false when there is none.
 * `devices` is the folder of sysfs. */
bool yk_usbip_socket_peer(char peer[YK_USBIP_BUSID_MAX + 1], const char *socket,
                          const char *devices);
/* True when `busid` is in the socket, or behind hubs there, on either bus. */
bool yk_usbip_socket_has(const char *socket, const char *busid, const char *devices);

/* Appends an export for each new device in the sockets, removes those of devices that have left,
 * and tells the binder. Call it between yk_usbip_locate and yk_usbip_binder_scan. */
void yk_usbip_sockets_update(struct yk_usbip_settings *settings, struct yk_usbip_binder *binder,
                             const struct yk_usbip_paths *paths, struct yk_usbip_skipped *skipped);

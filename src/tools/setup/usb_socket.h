/* usb_socket.h - the USB sockets and hubs of this host, as sysfs shows them. A socket is named by
 * the bus ID that a device has in it. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"
#include "drivers/usbip/source/binder.h"

/* Marks a socket among the devices of an answer at the terminal. */
#define YK_USB_SOCKET_PREFIX "socket:"

/* Refuses a socket that its bus or hub does not have. Warns if that bus or hub is absent, because
 * it may be plugged in later. */
bool yk_usb_socket_check(const char *socket, struct yk_refusal *why);

/* Calls `found` for each hub that is plugged into this host. */
void yk_usb_hubs_each(void *owner, void (*found)(void *owner, const char *busid,
                                                 const struct yk_usbip_device *hub));

/* Lists the hubs and the empty sockets on standard error. */
void yk_usb_sockets_print(void);

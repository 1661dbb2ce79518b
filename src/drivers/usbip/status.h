/* status.h - reads a controller's ports from "status", "status.1" and so on, as the kernel's
 * vhci-hcd prints them. */
#pragma once

#include "drivers/link/busid.h"

enum yk_usbip_state {
    YK_USBIP_FREE = 4,
    YK_USBIP_INITIALIZING = 5, /* has neither device nor busid yet */
    YK_USBIP_IN_USE = 6,       /* also when the other side has vanished */
    YK_USBIP_BROKEN = 7
};

/* One line of the file. */
struct yk_usbip_status {
    unsigned number; /* of the port, counted over all controllers */
    enum yk_usbip_state state;
    unsigned speed;
    uint32_t devid; /* bus number on the producer, and in the low half the device number */
    char local[YK_USBIP_BUSID_MAX + 1]; /* busid on this host; "": none yet */
};

/* Calls `handle` for each line in order; it returns false to refuse a line. Returns 0, or the
 * number of the first invalid line (1 is the heading). A text that is cut within a line, or has
 * a port twice or out of order, is invalid. */
size_t yk_usbip_status_parse(struct yk_slice text, void *owner,
                             bool (*handle)(void *owner, const struct yk_usbip_status *status));

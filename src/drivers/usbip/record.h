/* record.h - the file that `usbip attach` writes to /var/run/vhci_hcd/portN: "HOST PORT
 * BUSID\n", with the arguments as they were given. */
#pragma once

#include "drivers/link/busid.h"

#define YK_USBIP_RECORD_MAX 99 /* bytes with the newline; the tool cuts longer ones */
#define YK_USBIP_HOST_MAX (YK_USBIP_RECORD_MAX - 6) /* at least " 1 1-1" follows; without newline */

/* `usbip port` reads 31 characters of a TCP port, which has up to 5 digits. */
#define YK_USBIP_NEW_MARK_MAX 26
/* COMPATIBILITY: records and journals of 0.6.0 have longer marks. */
#define YK_USBIP_MARK_MAX 32

/* Identifies an import, and who made it. */
struct yk_usbip_target {
    char host[YK_USBIP_HOST_MAX + 1]; /* as given; a name and its address are different texts */
    uint16_t port;                    /* TCP */
    /* Number of zeros written before the port. People and other programs write none. yoke uses a
     * different number each time, and recognises its own imports by it. */
    uint8_t mark;
    char busid[YK_USBIP_BUSID_MAX + 1];
};

/* Reads a record; false unless it is complete and has nothing else in it. Without a complete
 * record an import cannot be proven to be ours. */
bool yk_usbip_record_parse(struct yk_usbip_target *target, struct yk_slice text);

/* True when the record of that import is not cut, whatever its mark. */
bool yk_usbip_record_fits(const struct yk_usbip_target *target);

/* Compares two targets without their marks. */
bool yk_usbip_target_equal(const struct yk_usbip_target *a, const struct yk_usbip_target *b);

#define YK_USBIP_PORT_TEXT_MAX (YK_USBIP_MARK_MAX + 6)
/* Writes the port with its mark, as it is passed to the tool. */
void yk_usbip_port_text(char out[YK_USBIP_PORT_TEXT_MAX], const struct yk_usbip_target *target);

/* origin.h - notices that this host has replaced the address that an import was made from. Its
 * connection is then dead, although neither end says so for many minutes.
 *
 * An address that is only gone may return, and the import with it. Another interface, a link-local
 * address, and an address that the interface had before are therefore no replacement. */
#pragma once

#include "base/interface.h"
#include "drivers/usbip/record.h"

/* All zeros: not noted yet. */
struct yk_usbip_origin {
    char interface[IF_NAMESIZE];
    struct in_addr address;
    struct yk_interface_addresses earlier; /* all that the interface had at the import */
    yk_time replaced_at;                   /* 0: it is not replaced now */
};

/* To be called regularly. The first call notes the address, so it must follow the import soon. */
void yk_usbip_origin_review(struct yk_usbip_origin *origin, const struct yk_usbip_target *target,
                            yk_time now);

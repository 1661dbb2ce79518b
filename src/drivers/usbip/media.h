/* media.h - reads what a usbip producer announces: {"busids": ["1-1"], "host": "10.0.5.3",
 * "port": 3240}. */
#pragma once

#include "base/refusal.h"
#include "drivers/usbip/record.h"

#define YK_USBIP_BUSIDS_MAX 16 /* in one set; usbip-host's table holds so many */
#define YK_USBIP_TCP_PORT 3240 /* usbipd's default port */

struct yk_usbip_media {
    bool is_encrypted; /* "tls_port" was announced in place of "port" */
    bool is_input;     /* refused because they are a desk's */
    bool is_withdrawn; /* refused because the source stops, and lists no devices */
    size_t count;      /* 0: no devices */
    struct yk_usbip_target targets[YK_USBIP_BUSIDS_MAX];
};

/* Reads announced media (canonical JSON object; size 0 is null), which may be hostile. Ignores
 * unknown members. False and `why`, with the member's path ("media.busids[2]"), for everything
 * that must not reach a tool: a host that is not a unicast IPv4 address, an invalid port, and
 * busids that are missing, invalid, duplicate or more than 16. */
bool yk_usbip_media_read(struct yk_usbip_media *media, struct yk_slice json,
                         struct yk_refusal *why);

bool yk_usbip_media_has(const struct yk_usbip_media *media, const struct yk_usbip_target *target);

/* rtp.h - parses an RTP packet (RFC 3550, 5.1), including CSRCs, header extension and padding. */
#pragma once

#include "core/wire/types.h"

#define YK_RTP_MPEG_TS 33 /* the static payload type */

struct yk_rtp {
    uint32_t source; /* SSRC */
    uint16_t sequence;
    uint8_t type;
    struct yk_slice payload;
};

/* Returns false when the datagram cannot be RTP. Other data may pass by chance. */
bool yk_rtp_parse(struct yk_rtp *rtp, struct yk_slice datagram);
/* True when the payload consists of transport stream packets. */
bool yk_rtp_has_ts(const struct yk_rtp *rtp);

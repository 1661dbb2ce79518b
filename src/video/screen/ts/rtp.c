#include "screen/ts/rtp.h"

#include <bitstream/ietf/rtp.h>

#include "screen/ts/framing.h"

#define WORD 4u

bool yk_rtp_parse(struct yk_rtp *rtp, struct yk_slice datagram)
{
    const uint8_t *data = datagram.data;
    size_t header, padding;

    if (datagram.size < RTP_HEADER_SIZE || !rtp_check_hdr(data)) {
        return false;
    }
    header = RTP_HEADER_SIZE + WORD * rtp_get_cc(data);
    if (rtp_check_extension(data)) {
        if (header + WORD > datagram.size) {
            return false;
        }
        header += WORD + WORD * rtpx_get_length(data + header);
    }
    padding = rtp_check_padding(data) ? data[datagram.size - 1] : 0;
    if (header + padding > datagram.size) {
        return false;
    }
    *rtp = (struct yk_rtp){.sequence = rtp_get_seqnum(data),
                           .type = rtp_get_type(data),
                           .payload = {data + header, datagram.size - header - padding}};
    rtp_get_ssrc(data, (uint8_t *)&rtp->source);
    return true;
}

bool yk_rtp_has_ts(const struct yk_rtp *rtp)
{
    return yk_framing_aligned(rtp->payload).stride != 0 ||
           (rtp->type == YK_RTP_MPEG_TS && yk_framing_find(rtp->payload).stride != 0);
}

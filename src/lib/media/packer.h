/* packer.h - packs the encoder's transport stream packets into datagrams, and adds repair
 * datagrams. Does no I/O and has no clock. */
#pragma once

#include "media/erasure.h"

#define YK_REPAIR_PERCENT 20 /* of the media bytes */

/* Zero this, then set `send` and `context`. */
struct yk_packer {
    void (*send)(void *context, struct yk_slice datagram);
    void *context;
    bool is_urgent; /* screens have a short hold, so repair data must follow sooner */
    uint8_t datagram[YK_MEDIA_SIZE];
    size_t size;

    struct yk_block block; /* the open one */
    struct yk_symbols symbols;
    size_t credit;     /* bytes that repair datagrams may use */
    yk_time opened_at; /* the first flush of the open block; 0: none yet */
    yk_time frame_at;  /* the end of the last video frame */
};

void yk_packer_add(struct yk_packer *packer, const uint8_t packet[YK_TS_SIZE]);
/* Sends what was added, so that the next packet starts a datagram. */
void yk_packer_end_datagram(struct yk_packer *packer);
/* The same, with the repair data that is due. */
void yk_packer_flush(struct yk_packer *packer, yk_time now);
/* The same after the last packet of a video frame, with a marker. */
void yk_packer_end_frame(struct yk_packer *packer, struct yk_marker marker, yk_time now);

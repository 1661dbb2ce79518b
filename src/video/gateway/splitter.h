/* splitter.h - turns the transport stream packets of one track into frames, with libavcodec's
 * parser, and finds what that does not report. */
#pragma once

#include <libavcodec/avcodec.h>

#include "gateway/record.h"

struct yk_splitter {
    AVCodecContext *context;      /* never opened; the parser writes profile and frame rate to it */
    AVCodecParserContext *parser; /* has the timestamps, size and type of the last frame */
    struct yk_bytes pes;          /* empty: waiting for the start of a PES packet */
    void *owner;
    void (*handle)(void *owner, struct yk_slice frame);
};

void yk_splitter_open(struct yk_splitter *splitter, enum AVCodecID codec, void *owner,
                      void (*handle)(void *owner, struct yk_slice frame));
/* Also accepts a zeroed one. */
void yk_splitter_close(struct yk_splitter *splitter);
void yk_splitter_handle(struct yk_splitter *splitter, const uint8_t *packet);
/* Copies the SPS and PPS units before the first slice. True for an IDR frame that has both: only
 * there can a decoder start again without losing references. */
bool yk_splitter_parameter_sets(struct yk_bytes *sets, struct yk_slice frame);

/* closed_captions.h - carries CEA-608 captions from decoded frames to encoded ones. The data is a
 * sequence of commands, so each must be sent exactly once, however frames are dropped, repeated or
 * deinterlaced on the way. For the thread that encodes video only. */
#pragma once

#include <libavutil/frame.h>

/* Queues the three-byte entries of ATSC A/53. */
void yk_closed_captions_add(const uint8_t *entries, size_t size);
/* The same for those of a decoded frame, if it has any. */
void yk_closed_captions_add_frame(const AVFrame *frame);
/* Removes the caption that screens show. Call this when other content begins. */
void yk_closed_captions_erase(void);
/* Replaces the caption data of a frame that is encoded next with what is queued. */
void yk_closed_captions_attach(AVFrame *frame);

/* closed_captions.h - carries CEA-608 captions from decoded frames to encoded ones. The data is a
 * sequence of commands, so each must be sent exactly once, however frames are dropped, repeated or
 * deinterlaced on the way. For the thread that encodes video only. */
#pragma once

#include <libavcodec/packet.h>
#include <libavutil/frame.h>

#define YK_CAPTION_BYTES_MAX (31 * 3) /* of a frame, whose count of entries has five bits */

/* Queues the three-byte entries of ATSC A/53. */
void yk_closed_captions_add(const uint8_t *entries, size_t size);
/* The same for those of a decoded frame, if it has any. */
void yk_closed_captions_add_frame(const AVFrame *frame);
/* Removes the caption that screens show. Call this when other content begins. */
void yk_closed_captions_erase(void);
/* Removes the entries for one frame from the queue. Returns their size; 0: there are no captions. */
size_t yk_closed_captions_next(uint8_t entries[YK_CAPTION_BYTES_MAX]);
/* Puts them before an H.264 frame that has none. Returns 0 or a libav error. */
int yk_closed_captions_insert(AVPacket *packet);
/* Replaces the caption data of a frame that is encoded next with what is queued. */
void yk_closed_captions_attach(AVFrame *frame);

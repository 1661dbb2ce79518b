/* node_event.h - the events that name one other node: `removed`, `cannot-save` and `announce`
 * (docs/spec/extensions.md#removed). */
#pragma once

#include "core/wire/frame.h"

/* Between two `announce` events for one node, which may take 250 ms to answer. */
#define YK_ASK_APART (300 * YK_MS)

/* Writes the detail and returns it. `ann` is only for `cannot-save`; it has no media, texts
 * or settings, so that the event always fits a frame. `token` is only for `announce`. */
struct yk_slice yk_node_event_write(const struct yk_id *node, const struct yk_ann *ann,
                                    const char *token, uint8_t out[YK_FRAME_MAX]);
/* True when `frame` is a valid `removed` event. */
YK_MUST_USE bool yk_removed_event_read(const struct yk_frame *frame, struct yk_id *node);
/* The same for `announce`. */
YK_MUST_USE bool yk_announce_event_read(const struct yk_frame *frame, struct yk_id *node);
/* True when such an event has a valid token. */
YK_MUST_USE bool yk_announce_token_read(const struct yk_frame *frame, struct yk_id *token);
/* True when `frame`, which `decoder` has read last, is a valid `cannot-save` event. */
YK_MUST_USE bool yk_cannot_save_event_read(const struct yk_frame *frame, struct yk_decoder *decoder,
                                           struct yk_id *node, struct yk_ann *ann);

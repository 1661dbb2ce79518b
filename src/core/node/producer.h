/* producer.h - the producer's state machine (docs/protocol.md#producer): it announces its media,
 * keeps its driver running and reports the driver's state. It applies no intents. */
#pragma once

#include "core/node/attachment.h"
#include "core/node/status.h"
#include "core/site/peers.h"
#include "core/wire/allowance.h"

/* While a screen waits for a picture, a key frame is requested this often, for all screens
 * together, and for at most this long after the screen began to wait. A screen that is dark for
 * another reason would otherwise cost the stream its quality (docs/protocol.md#key-frames). */
#define YK_KEY_FRAME_APART (250 * YK_MS)
#define YK_KEY_FRAME_WAIT (5 * YK_SECOND)
#define YK_KEY_FRAME_FALLBACK_WAIT YK_SECOND /* the same for a screen that begins its fallback */
/* Key frames for damaged pictures, for all screens together: a few at once, then one per interval. */
#define YK_KEY_FRAME_REPAIR_BURST 4
#define YK_KEY_FRAME_REPAIR_INTERVAL YK_SECOND

struct yk_producer {
    const struct yk_id *id;
    struct yk_attachment attachment;
    yk_time key_frame_due;  /* YK_TIME_NEVER: no screen waits */
    yk_time key_frame_from; /* none is requested before */
    /* A screen began to wait after the last request. It gets its key frame also when it reports a
     * picture meanwhile: without a player of ours it can only know that the stream comes in. */
    bool key_frame_deferred;
    bool repair_deferred; /* a screen with a damaged picture has asked since the last request */
    struct yk_allowance repairs;
};

/* Starts the driver with `media`; size 0 when none is configured. */
void yk_producer_start(struct yk_producer *producer, const struct yk_id *id, struct yk_slice media,
                       struct yk_outbox *outbox);
/* Handles the announcement of a node: a screen may wait for a picture of this producer. */
void yk_producer_peer_announced(struct yk_producer *producer, const struct yk_peer *peer,
                                struct yk_outbox *outbox);
/* Handles an announcement that asks for a key frame. */
void yk_producer_peer_damaged(struct yk_producer *producer, const struct yk_peer *peer,
                              struct yk_outbox *outbox);
void yk_producer_tick(struct yk_producer *producer, const struct yk_peers *peers,
                      struct yk_outbox *outbox);
void yk_producer_status(const struct yk_producer *producer, struct yk_status_text *status);

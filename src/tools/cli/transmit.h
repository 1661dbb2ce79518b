/* transmit.h - sends the frames of a tool, under an origin of its own (docs/protocol.md#tools). */
#pragma once

#include "cli/context.h"

struct yk_transmitter {
    struct yk_context *context;
    uint64_t seq;       /* the last sequence number used */
    int error;          /* errno of the last send; 0: it succeeded */
    unsigned asks_left; /* how often yk_transmitter_ask may still send; a tool may raise it */
    yk_time ask_at;     /* when it may send again */
    unsigned token;     /* for the next ping; counts up from a random number */
};

/* Makes an unpredictable id "PREFIX-HEX". Returns false and fills `why` on an error. */
bool yk_make_id(struct yk_id *id, const char *prefix, struct yk_refusal *why);

/* Gives the context a new origin, which shows everybody from which host a frame comes. To be called
 * before anything is received. Returns false and fills `why` on an error. */
bool yk_transmitter_init(struct yk_transmitter *transmitter, struct yk_context *context,
                         struct yk_refusal *why);
/* Signs and sends a frame. The caller sets `type` and `as`. */
void yk_transmitter_send(struct yk_transmitter *transmitter, struct yk_frame *frame);
/* Sends a `set` event with the keys that have a stamp. */
void yk_transmitter_send_settings(struct yk_transmitter *transmitter, const struct yk_id *node,
                                  const struct yk_settings *settings);
/* Sends one `announce` event. `token` may be nullptr. */
void yk_transmitter_send_request(struct yk_transmitter *transmitter, const struct yk_id *node,
                                 const char *token);
/* Asks each node whose ID is among `words`, and which may only not be heard yet, to announce itself
 * (docs/protocol.md#announce). To be called while waiting for them. Returns when to call it again,
 * or `until` if that is earlier or it has finished. */
yk_time yk_transmitter_ask(struct yk_transmitter *transmitter, const char *const *words,
                           size_t count, yk_time until);

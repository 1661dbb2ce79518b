/* outbox.h - the effects of the current step. Every frame, event and log note of
 * the core is added here. */
#pragma once

#include "core/node/node.h"
#include "core/node/sequence.h"
#include "core/wire/frame.h"

/* The most bytes of text in an event, counted as JSON with escapes. With this limit
 * every event fits a frame. */
#define YK_EVENT_TEXT_MAX 500

struct yk_outbox {
    const struct yk_id *origin;
    const struct yk_auth *auth;
    struct yk_sequence sequence;
    struct yk_wall wall;
    bool mute;                  /* a frame was not sent because no sequence number was left */
    struct yk_effects *effects; /* of the current step */
    yk_time now;                /* of the current step */
};

/* Begins a step and clears the effects of the one before. */
void yk_outbox_begin(struct yk_outbox *outbox, struct yk_effects *effects, yk_time now);

/* Signs a frame and queues it. The caller sets `type` and `as`; the other members are filled here.
 * False, and nothing is sent, when the frame is too large or no sequence number is left. */
bool yk_outbox_send(struct yk_outbox *outbox, struct yk_frame *frame);

/* Sends an event and adds a copy for the local log. The detail is {"detail": text}, with
 * {"producer": id} if `producer` is not NULL. An empty `text` is left out. */
void yk_outbox_event(struct yk_outbox *outbox, enum yk_event event, const struct yk_id *producer,
                     struct yk_slice text);
/* Like yk_outbox_event, with a detail that the caller wrote: a canonical JSON object. The
 * local log gets the object `logged` instead. */
void yk_outbox_event_raw(struct yk_outbox *outbox, enum yk_event event, struct yk_slice detail,
                         struct yk_slice logged);
/* Adds a note to the local log only: {"node": id, "detail": text}. Either part may be absent. */
void yk_outbox_note(struct yk_outbox *outbox, enum yk_event note, const struct yk_id *node,
                    struct yk_slice text);

void yk_outbox_persist(struct yk_outbox *outbox, uint64_t request, const struct yk_durable *state);
void yk_outbox_save_settings(struct yk_outbox *outbox, const struct yk_settings *settings);
void yk_outbox_attach(struct yk_outbox *outbox, uint64_t generation, struct yk_slice media);
void yk_outbox_detach(struct yk_outbox *outbox, uint64_t generation, enum yk_detach_reason reason);
void yk_outbox_poll(struct yk_outbox *outbox, uint64_t generation);
void yk_outbox_reselect(struct yk_outbox *outbox);
void yk_outbox_refresh(struct yk_outbox *outbox);
void yk_outbox_identify(struct yk_outbox *outbox, uint32_t seconds);
void yk_outbox_stopped(struct yk_outbox *outbox);

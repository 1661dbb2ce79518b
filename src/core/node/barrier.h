/* barrier.h - the one place that starts saves (docs/protocol.md#barrier). At most one runs at a
 * time. A pairing takes effect only after the save that contains it; until then the node goes on
 * with the one that was saved last. */
#pragma once

#include "core/node/backoff.h"
#include "core/node/outbox.h"

struct yk_barrier {
    bool saving;
    bool carries;             /* the save that runs contains the pairing of `carried` */
    uint64_t request;         /* the number of the last save */
    struct yk_durable asked;  /* what that save writes */
    struct yk_intent carried; /* the last intent whose pairing was given to a save */
    bool staged;              /* `intent` waits for the next save */
    struct yk_intent intent;
    yk_time started_at;      /* of the last save */
    bool has_failed;         /* the last save that has ended */
    struct yk_backoff retry; /* after a failure, until a save succeeds */
};

void yk_barrier_init(struct yk_barrier *barrier);

/* Stages an intent for the next save, after which it takes effect. Only the newest one waits: an
 * intent that is not newer than the staged one, or than the one that is being saved, is ignored. */
void yk_barrier_stage(struct yk_barrier *barrier, const struct yk_intent *intent);

/* True when the save with this number is running. Feedback about any other
 * save has to be ignored. */
bool yk_barrier_awaits(const struct yk_barrier *barrier, uint64_t request);

/* The result of a save. */
enum yk_save_outcome {
    YK_SAVE_RESERVED = 1, /* sequence numbers are reserved; the save contained no pairing */
    YK_SAVE_COMMITTED, /* sequence numbers are reserved, and the pairing of `intent` takes effect */
    YK_SAVE_FAILED     /* nothing changed; the intent in this save is dropped */
};
enum yk_save_outcome yk_barrier_persisted(struct yk_barrier *barrier, bool ok,
                                          struct yk_outbox *outbox, struct yk_intent *intent);

/* True when the last save has failed, or this one has run for YK_SAVE_OVERDUE. */
bool yk_barrier_is_failing(const struct yk_barrier *barrier, yk_time now);

/* Starts a save if one is needed and none is running: for a staged pairing, to reserve numbers, or
 * to find out whether the disk works again. */
void yk_barrier_pump(struct yk_barrier *barrier, const struct yk_pairing *committed,
                     struct yk_outbox *outbox);

/* When yk_barrier_pump has to be called; YK_TIME_NEVER while a save runs, as its end comes
 * first. */
yk_time yk_barrier_deadline(const struct yk_barrier *barrier);

/* The pairing that results from an intent. */
struct yk_pairing yk_pairing_of(const struct yk_intent *intent);

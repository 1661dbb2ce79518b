/* observer.h - what a program that only receives can know of a site: every datagram with the reason
 * if it was dropped, the nodes, their operations, and what changed. Only accepted frames change
 * anything. No I/O, no clock, no heap after init, so the simulator can run it too. */
#pragma once

#include "core/site/operations.h"
#include "core/site/site.h"

/* The most changes that one call reports. The rest is due at once (yk_observer_deadline). */
#define YK_CHANGES_MAX 8

struct yk_observer_options {
    const struct yk_auth *auth; /* borrowed */
    uint32_t tracked;           /* entries per table, YK_TRACKED_MIN ... YK_TRACKED_MAX */
    struct yk_wall wall;        /* to detect sequence numbers too far in the future */
    uint64_t hash_seed;         /* secret */
};

/* One datagram and the result of checking it. Valid until the next call, and
 * as long as the datagram. */
struct yk_received_frame {
    yk_time now;
    struct yk_address from;
    struct yk_slice raw;
    enum yk_drop verdict; /* YK_DROP_NONE: accepted */
    /* the signature verifies (or is empty in open mode); also true for
     * stale and duplicate frames */
    bool trusted;
    bool has_envelope; /* `frame` is filled except for its body */
    /* `frame.as` is filled too; also for a frame with a wrong signature, to help find the cause */
    bool has_body;
    struct yk_frame frame;
    struct yk_slice canonical; /* the datagram in canonical form; size 0: it is not a JSON object */
    bool is_canonical;         /* the datagram was in canonical form already */
    const char *key; /* fingerprint of the signing key of an accepted frame; otherwise "" */
};

enum yk_change_kind {
    /* announced for the first time, or again after its record was removed */
    YK_CHANGE_NODE_NEW = 1,
    YK_CHANGE_NODE_GONE, /* sent a bye */
    YK_CHANGE_OPERATION, /* `operation` is new, or its outcome changed */
    YK_CHANGE_EVENT,     /* a node sent an event: `event`, `slug` and `detail` are from the frame */
    YK_CHANGE_LOST,      /* the node timed out; no frame said so */
    YK_CHANGE_RETURNED,  /* the node announces again */
    YK_CHANGE_STATE      /* announced another state, and the event for it was not received */
};

struct yk_change {
    enum yk_change_kind kind;
    struct yk_id id;        /* the node; the consumer of an operation */
    enum yk_event event;    /* the event received or implied; YK_EVENT_NONE: none, or unknown */
    struct yk_slice slug;   /* YK_CHANGE_EVENT: the name of the event as received */
    struct yk_slice detail; /* YK_CHANGE_EVENT: canonical JSON object */
    enum yk_state former, state;   /* YK_CHANGE_STATE */
    struct yk_operation operation; /* YK_CHANGE_OPERATION: as it is now */
};

/* Everything may be read. Only the functions below may write. */
struct yk_observer {
    /* `site.receiver.decoder.json` is the index of the last datagram in canonical form. */
    struct yk_site site;
    struct yk_operations operations;
    yk_time now; /* the latest time given to any call; it never goes back */
    struct yk_change changes[YK_CHANGES_MAX]; /* of the last call */
    size_t change_count;
};

/* The number of bytes that yk_observer_init needs. */
size_t yk_observer_memory(uint32_t tracked);
/* `memory` must be zeroed, aligned for max_align_t and outlive the observer. */
void yk_observer_init(struct yk_observer *observer, void *memory,
                      const struct yk_observer_options *options);

/* Handles a datagram; fills `received` and the list of changes. Datagrams of more than YK_FRAME_MAX
 * bytes may be given too; they are dropped as oversize. */
void yk_observer_receive(struct yk_observer *observer, struct yk_slice raw, struct yk_address from,
                         yk_time now, struct yk_received_frame *received);
/* Handles a frame that an agent of this host received at `then`; see yk_site_record.
 * Fills the list of changes. */
void yk_observer_learn(struct yk_observer *observer, const struct yk_frame *frame,
                       struct yk_address from, const char *key, yk_time then);
/* Handles what is due at `now`. Replaces the list of changes. */
void yk_observer_tick(struct yk_observer *observer, yk_time now);
/* When yk_observer_tick is needed next. */
yk_time yk_observer_deadline(const struct yk_observer *observer);
/* To be called when the wall clock was set. It limits how far in the future
 * sequence numbers may be. */
void yk_observer_wall(struct yk_observer *observer, struct yk_wall wall);

/* The name of a change for programs: the name of an event, or node-new, node-gone, operation. */
struct yk_slice yk_change_name(const struct yk_change *change);

/* The highest version known for a consumer; n is 0 when none is known. `sender` may
 * be NULL. Otherwise it gets the node that sent the intent with this version, or
 * "none" if that is not known. */
struct yk_version yk_observer_version(const struct yk_observer *observer,
                                      const struct yk_id *consumer, struct yk_id *sender);
/* The pairing that an offline consumer gets from the agents when it returns. Its version is zero
 * when none waits, or the consumer is not known. */
struct yk_pairing yk_observer_waiting(const struct yk_observer *observer,
                                      const struct yk_id *consumer);
/* How many nodes and operations were removed because a table was full. */
uint64_t yk_observer_discarded(const struct yk_observer *observer);

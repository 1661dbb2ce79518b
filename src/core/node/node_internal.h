/* node_internal.h - what node.c (inputs), receive.c (received frames), publish.c (announcements
 * and events) and node_settings.c share. No other file includes it. */
#pragma once

#include "core/node/announce.h"
#include "core/node/barrier.h"
#include "core/node/consumer.h"
#include "core/node/identify.h"
#include "core/node/message_timer.h"
#include "core/node/node.h"
#include "core/node/own_settings.h"
#include "core/node/producer.h"
#include "core/node/rng.h"
#include "core/site/clocks.h"

/* Limits on the work of one step, so that its effects fit the list. The rest is done in the next
 * step, which is due at once. */
#define YK_STEP_PEERS_MAX 4
#define YK_STEP_REISSUES_MAX 4
#define YK_STEP_RESENDS_MAX 1
#define YK_STEP_FORGET_MAX 16

/* the shortest time between two announcements, when one is sent early */
#define YK_CATCH_UP (250 * YK_MS)
/* Early announcements in a row on request. Together with those after a return of the network, they
 * stay below the row that released snoopers report as `cadence-fast`. */
#define YK_REQUESTED_MAX 5

/* After its network returned, a node sends this many early announcements, the first after a random
 * delay. A node that has an intent which this one missed then offers it. Several are needed because
 * each of these frames can be lost (ADR 9). */
#define YK_RETURN_TIMES 5
#define YK_RETURN_JITTER (200 * YK_MS)
#define YK_RETURN_APART (300 * YK_MS)
/* With this many known nodes both times are twice as long, with twice as many three times, and so
 * on, because a switch that restarts brings all nodes back at the same time (ADR 22). */
#define YK_RETURN_CROWD 1024

/* When the state file is older than this at the start, the clock may be wrong. Then the node
 * listens to its peers for a moment before it reserves numbers (ADR 33). */
#define YK_START_DOUBT (24 * YK_HOUR)
#define YK_START_LISTEN (3 * YK_SECOND)

/* A conflict of ids counts as resolved when no other frame proved it for this long. */
#define YK_CONFLICT_MEMORY (60 * YK_SECOND)
/* A frame under our id is from another node when its timestamp is at least this much later than our
 * last use of such numbers. */
#define YK_LIFE_MARGIN_MS 1000

struct yk_node {
    struct yk_node_options options; /* name and media point into the two arrays below */
    uint8_t name[YK_NAME_BYTES_MAX];
    uint8_t media[YK_FRAME_MAX];
    struct yk_slice configured_name; /* options.name is the name setting while that has a value */

    struct yk_outbox outbox;
    struct yk_site site;
    struct yk_intents intents;
    struct yk_barrier barrier;
    struct yk_intent_sender {
        struct yk_version version;
        struct yk_id origin;
        struct yk_address from;
    } senders[4]; /* of the latest new intents for this node, newest first; for the local log */
    struct yk_rng rng;
    struct yk_pairing restored;  /* from the state file */
    struct yk_consumer consumer; /* one of the two is used, depending on options.role */
    struct yk_producer producer;
    struct yk_identify identify; /* only for consumers with a picture */

    struct yk_own_settings own_settings;
    struct yk_message_timer message_timer;
    yk_time tune_until; /* see struct yk_node_view */
    struct yk_settings_cache settings_cache;
    struct yk_traits traits; /* as the shell reported them */
    yk_faults trait_faults;
    yk_faults announced_trait_faults; /* without the refusals of settings that were reset */
    struct yk_extras extras;          /* derived by yk_node_update_extras */

    /* No numbers are reserved yet, because the clock may be wrong: numbers reserved by a clock that
     * is ahead would make this node mute for as long as it is ahead
     * (docs/protocol.md#sequence-numbers). `listen_until` is YK_TIME_NEVER until there is a
     * network. */
    bool listening;
    yk_time listen_until;

    /* the status that was announced last */
    struct yk_status_text published;
    /* when the first sequence numbers were reserved, which starts the random wait for the first
     * announcement; YK_TIME_NEVER before */
    yk_time ready_at;
    uint16_t turn;         /* its random part of the spread, of UINT16_MAX */
    bool announced;        /* the first announcement of this run was sent */
    bool announce_pending; /* something changed that others should know at once */
    bool wants_key_frame;  /* for the next announcement */
    bool mute_reported;
    yk_time announce_due;
    yk_time announced_at;
    /* early announcements still to send after the network returned */
    unsigned return_announces_left;
    unsigned requested;    /* early announcements on request since a regular interval or a commit */
    uint64_t own_received; /* our own frames, looped back by the kernel */
    yk_time drops_due; /* when to report the drop counters; YK_TIME_NEVER: they did not change */
    yk_time drops_reported_at;
    uint64_t drops_reported[YK_DROP_END];

    /* signs that other nodes drop our frames */
    bool ahead_of_clock;
    /* when a frame came from a peer whose clock is over an hour behind our numbers; 0: never */
    yk_time received_behind_at;
    yk_time received_level_at; /* when a frame came from a peer whose clock is not */
    bool clock_ahead_reported;
    struct yk_clock_check clocks; /* our clock compared with the peers' */
    bool id_conflict;
    struct yk_address conflict_from;
    yk_time conflict_at; /* when another node's frame under our id was last received */
    /* the highest number of such frames, when it is above ours; 0: it is not */
    uint64_t conflict_seq;
    /* as far as is known, no frame of an earlier run has a later timestamp */
    int64_t last_run_end_ms;
    uint64_t marked_seq; /* our next number after the last announcement */
    uint64_t stale_own;  /* frames under our own id that were dropped as stale */

    bool stopping, stopped;
    yk_time stop_due;
};

static inline bool yk_node_is_consumer(const struct yk_node *node)
{
    return node->options.role == YK_ROLE_CONSUMER;
}
/* Makes sure that a full table does not remove this producer (docs/protocol.md#replay). */
static inline void yk_node_pin(struct yk_node *node, const struct yk_id *producer)
{
    yk_peers_pin(&node->site.peers, producer);
    yk_replay_pin(&node->site.receiver.replay, producer);
}

/* in receive.c */
void yk_node_receive(struct yk_node *node, struct yk_slice bytes, struct yk_address from);
/* Handles peers that timed out, and removes records that are too old. */
void yk_node_on_timeout(struct yk_node *node);
/* When our numbers have to go above those of a copy of this node; YK_TIME_NEVER: there is none. */
yk_time yk_node_conflict_deadline(const struct yk_node *node);
/* Puts the staged intent into effect after its save. */
void yk_node_commit(struct yk_node *node, const struct yk_intent *intent);

/* in node_settings.c */
void yk_node_update_extras(struct yk_node *node);
void yk_node_set_traits(struct yk_node *node, const struct yk_traits *traits, yk_faults faults);
void yk_node_settings_saved(struct yk_node *node, bool ok);
void yk_node_on_set_event(struct yk_node *node, const struct yk_frame *frame);
/* Resets the node's message when it has ended. */
void yk_node_time_message(struct yk_node *node);
/* Sends the resends that are due, and removes cached settings that are too old. */
void yk_node_resend_settings(struct yk_node *node);

/* Sends the first announcement of this run, at the end of this step at the latest. */
void yk_node_start_announcing(struct yk_node *node);
/* In publish.c; called at the end of every step. Reports what changed, and
 * announces if that is due. */
void yk_node_publish(struct yk_node *node);
/* True when our numbers are so far ahead of our clock, or of all peers' clocks, that
 * others drop our frames. */
bool yk_node_is_clock_ahead(const struct yk_node *node);
/* Scales a delay after a return of the network by the number of known nodes. Never longer than the
 * announcement interval. */
yk_time yk_node_return_time(const struct yk_node *node, yk_time among_few);
/* Moves the next announcement forward to `due`, but not closer than YK_CATCH_UP to the last one. */
void yk_node_announce_by(struct yk_node *node, yk_time due);
/* Announces early for a tool, unless that has happened too often in a row. */
void yk_node_announce_on_request(struct yk_node *node);
/* Asks the producer for a key frame, in an early announcement (docs/protocol.md#key-frames). */
void yk_node_request_key_frame(struct yk_node *node);
/* When the next announcement or report of drop counters is due. */
yk_time yk_node_publish_deadline(const struct yk_node *node);

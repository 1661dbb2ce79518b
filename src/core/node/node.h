/* node.h - the interface of the core: inputs in, effects out. One struct yk_node holds the whole
 * protocol state of one agent. It does no I/O, reads no clock and allocates nothing after init. The
 * same inputs and directory always give the same effects, bit for bit. */
#pragma once

#include "core/node/intent_cache.h"
#include "core/node/settings_cache.h"
#include "core/site/site.h"
#include "core/wire/protocol.h"
#include "core/wire/report.h"

#define YK_SAVE_OVERDUE (10 * YK_SECOND) /* a save that takes this long is a fault */

struct yk_node;

/* What a node last announced itself as. */
struct yk_node_type {
    enum yk_role role; /* YK_ROLE_NONE: the node is not known */
    enum yk_kind kind;
};

/* For a node that does not receive all announcements: looks up the nodes that it has not heard. */
struct yk_directory {
    struct yk_node_type (*find)(const void *self, const struct yk_id *id, yk_time now);
    const void *self;
};

struct yk_node_options {
    struct yk_id id;
    struct yk_slice name; /* valid UTF-8, at most YK_NAME_MAX code points; copied */
    enum yk_role role;
    enum yk_kind kind;
    struct yk_slice media;      /* producers: canonical JSON object, or size 0; copied */
    const struct yk_auth *auth; /* borrowed until the node's end */
    uint32_t tracked;           /* entries per table, YK_TRACKED_MIN ... YK_TRACKED_MAX */
    uint64_t seed;              /* for random delays and hashes; the same seed gives the same run */
    yk_time start_spread;       /* YK_START_SPREAD, or 0: announce at once after the start */
    yk_time stop_limit;         /* longest wait for the driver to release at stop, nanoseconds */
    struct yk_directory directory; /* zeroed: none; borrowed until the node's end */
};

enum yk_input_kind {
    YK_INPUT_START = 1,     /* once, as the first input: the saved state and the wall time */
    YK_INPUT_DATAGRAM,      /* bytes received from the group */
    YK_INPUT_TICK,          /* yk_node_deadline has passed (an early or late tick does no harm) */
    YK_INPUT_WALL,          /* the wall clock was set */
    YK_INPUT_RETURN,        /* the network works again; we may have missed frames */
    YK_INPUT_PERSISTED,     /* a save has ended */
    YK_INPUT_REPORT,        /* a driver reports what it sees */
    YK_INPUT_MEDIA,         /* a producer's driver reports its present media */
    YK_INPUT_IDENTIFIED,    /* the screen shows what YK_EFFECT_IDENTIFY asked for */
    YK_INPUT_DAMAGE,        /* loss has damaged the screen's picture */
    YK_INPUT_STOP,          /* orderly shutdown */
    YK_INPUT_RESUME,        /* the process was paused; comes before the late tick */
    YK_INPUT_TRAITS,        /* the traits to announce from now on; none before the first */
    YK_INPUT_NAME,          /* the configured name has changed */
    YK_INPUT_SETTINGS_SAVED /* a save of the settings has ended */
};

struct yk_input {
    enum yk_input_kind kind;
    yk_time now;
    union {
        struct {
            int64_t wall_ns; /* Unix nanoseconds */
            struct yk_durable state;
            const struct yk_settings *settings; /* as saved, or NULL; borrowed for this call */
            yk_time state_age; /* by the wall clock, since the state file was last changed */
            bool is_offline;   /* there is no network yet; YK_INPUT_RETURN follows when there is */
        } start;
        struct {
            struct yk_slice bytes; /* borrowed for this call */
            struct yk_address from;
        } datagram;
        struct {
            int64_t wall_ns;
            bool is_trusted; /* the sequence numbers may continue from this time */
        } wall;
        struct {
            yk_time due; /* the deadline that was missed */
        } resume;
        struct {
            uint64_t request;
            bool ok;
        } persisted;
        struct {
            uint64_t generation; /* of the attach, detach or poll that this answers */
            enum yk_report status;
            struct yk_slice detail; /* UTF-8 evidence or error text; borrowed for this call */
            yk_faults faults;
        } report;
        struct {
            struct yk_slice bytes; /* canonical JSON object, or size 0; borrowed for this call */
        } media;
        struct {
            const struct yk_traits *traits; /* borrowed for this call */
            yk_faults faults;               /* announced beside those of the driver's reports */
        } traits;
        struct {
            bool ok;
        } settings_saved;
        struct yk_slice name; /* as in the options; borrowed for this call */
    } as;
};

enum yk_effect_kind {
    YK_EFFECT_SEND = 1,
    YK_EFFECT_PERSIST, /* save this, then answer with YK_INPUT_PERSISTED; one at a time */
    YK_EFFECT_ATTACH,
    YK_EFFECT_DETACH,
    YK_EFFECT_POLL,     /* ask the driver for a report */
    YK_EFFECT_REFRESH,  /* ask the encoder for a key frame: a screen waits for its picture */
    YK_EFFECT_IDENTIFY, /* show the node's name on its screen; answered by YK_INPUT_IDENTIFIED */
    YK_EFFECT_EVENT,    /* an event or a note for the local log */
    YK_EFFECT_STOPPED,  /* the last effect of a node: the process may exit */
    /* write the settings file, then answer with YK_INPUT_SETTINGS_SAVED; one at a time */
    YK_EFFECT_SAVE_SETTINGS,
    YK_EFFECT_RESELECT /* tell the driver that the current pairing was requested again */
};

struct yk_effect {
    enum yk_effect_kind kind;
    union {
        struct {
            struct yk_slice bytes;
        } send;
        struct {
            uint64_t request;
            struct yk_durable state;
        } persist;
        struct {
            uint64_t generation;
            struct yk_slice media; /* canonical JSON object */
        } attach;
        struct {
            uint64_t generation;
            enum yk_detach_reason reason;
        } detach;
        struct {
            uint64_t generation;
        } poll;
        struct {
            uint32_t seconds;
        } identify;
        struct {
            enum yk_event event;
            struct yk_slice detail; /* canonical JSON object */
        } event;
        struct {
            struct yk_slice text; /* canonical JSON object */
        } save_settings;
    } as;
};

/* The most effects of one step. Work that would need more is left for the next
 * tick, which is due at once. */
#define YK_EFFECTS_MAX 40
#define YK_EFFECTS_BYTES (YK_EFFECTS_MAX * YK_FRAME_MAX)

/* To be performed in the order of the list. Slices are valid until the next step. About 50 KiB. */
struct yk_effects {
    size_t count;
    struct yk_effect list[YK_EFFECTS_MAX];
    size_t used;
    uint8_t bytes[YK_EFFECTS_BYTES];
};

/* True when every announcement that these options can lead to fits a frame
 * (docs/protocol.md#announcements). If not, `over` gets the number of bytes that are too many. */
bool yk_node_fits(const struct yk_node_options *options, size_t *over);

/* The number of bytes that yk_node_init needs, for the node and all its tables. */
size_t yk_node_memory(uint32_t tracked);
/* Initialises a node in `memory`, which must be zeroed and aligned for max_align_t. yk_node_fits
 * must be true for the options. */
struct yk_node *yk_node_init(void *memory, const struct yk_node_options *options);

/* Handles one input and replaces the contents of `effects`. No input has to wait for another one:
 * while a save runs, the node goes on with what was saved before. */
void yk_node_step(struct yk_node *node, const struct yk_input *input, struct yk_effects *effects);
/* The time at which the next YK_INPUT_TICK is needed; YK_TIME_NEVER when nothing is due. */
yk_time yk_node_deadline(const struct yk_node *node);

/* The node's state, for status and tests. Slices are valid until the next step. */
struct yk_node_view {
    const struct yk_node_options *options; /* `name` and `media` point to the node's copies */
    struct yk_slice alias;                 /* the configured name, if the node was renamed */
    enum yk_state state;
    struct yk_slice err;      /* size 0: none */
    struct yk_slice evidence; /* size 0: none */
    yk_faults faults;
    /* The driver proves that the media is shown or sent. A picture goes on while its producer is
     * not heard; the state is `pending` then. */
    bool is_attached;
    yk_time tune_until; /* the `tv_channel` in `received` may be tuned before this; 0: never */
    const struct yk_pairing *pairing; /* in effect, and saved */
    const uint64_t *drops;            /* a counter for each enum yk_drop; YK_DROP_END of them */
    /* frames of other nodes; our own, which the kernel loops back, are not counted */
    uint64_t accepted;
    uint64_t seq_bound; /* saved */
    uint64_t seq_left;  /* numbers below seq_bound that are not used yet */
    bool listening;     /* it sends nothing yet, to compare its clock with its peers' first */
    bool clock_ahead;   /* see YK_NOTE_CLOCK_AHEAD */
    /* set when our clock is far from the peers' clocks; otherwise NULL */
    const struct yk_clocks *clocks;
    bool id_conflict;
    struct yk_address conflict_from;
    uint64_t stale_own; /* the part of the stale drops that has our own id as origin */
    yk_time retry_at;   /* the next retry with the driver; YK_TIME_NEVER when none is scheduled */
    uint64_t generation;
    const struct yk_site *site;
    const struct yk_peers *peers; /* all known nodes of the site */
    const struct yk_intents *intents;
    const struct yk_traits *traits;     /* as announced */
    const struct yk_settings *settings; /* saved and in effect: only keys in traits->can */
    const struct yk_settings *received; /* also those that are not saved yet */
    yk_time message_until; /* when the message in `settings` ends; YK_TIME_NEVER: not known yet */
    const struct yk_settings_cache *settings_cache;
};
void yk_node_view(const struct yk_node *node, struct yk_node_view *view);

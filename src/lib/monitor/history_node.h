/* history_node.h - the changes of one node that people at a site would notice. States that the node
 * only passes through are left out. No I/O, no clock. */
#pragma once

#include "core/site/observer.h"
#include "diagnosis/condition.h"
#include "diagnosis/label.h"
#include "monitor/history_gap.h"

#define YK_HISTORY_RECHECK_TIME YK_SECOND

enum yk_history_kind {
    YK_HISTORY_APPEARED,
    YK_HISTORY_LEFT,
    YK_HISTORY_RETURNED,
    YK_HISTORY_RESTARTED,
    YK_HISTORY_SWITCHED,
    YK_HISTORY_SWITCH_FAILED,
    YK_HISTORY_FAULT,
    YK_HISTORY_FAULT_ENDED,
    YK_HISTORY_FALLBACK,
    YK_HISTORY_FALLBACK_ENDED,
    YK_HISTORY_WARNING,
    YK_HISTORY_WARNING_ENDED,
    YK_HISTORY_POWER,
    YK_HISTORY_MUTE,
    YK_HISTORY_OTHER_KEY,
    YK_HISTORY_START, /* this and the following are marks: they are about the listener */
    YK_HISTORY_GAP,
    YK_HISTORY_GAP_ENDED,
    YK_HISTORY_KIND_END
};

/* Valid during the call of the listener. */
struct yk_history_entry {
    enum yk_history_kind kind;
    yk_time now;
    struct yk_id id;
    const struct yk_peer *peer; /* NULL only for SWITCH_FAILED, OTHER_KEY and marks */
    struct yk_condition condition;
    bool changes_condition; /* of a live node: its faults, warnings, power or fallback */
    bool is_switch;         /* the source or the tile has changed */
    bool is_meanwhile;      /* it was found after a gap, so its time is not known */
    bool has_restarted;     /* RETURNED: its agent has started, and no bye was heard */
    bool is_unclean;        /* RETURNED, RESTARTED: its agent has started without a bye */
    bool is_still_silent;   /* GAP_ENDED: it has timed out, and no other host was heard */
    enum yk_fault fault;    /* the fault or warning that has begun or ended */
    /* RETURNED: the absence; GAP: the silence or the clock's step; 0: not known */
    yk_time duration;
    enum yk_gap_cause gap;                /* GAP, GAP_ENDED */
    struct yk_origin_parts by;            /* who switched, if the frames prove it */
    const struct yk_operation *operation; /* SWITCH_FAILED */
};

static inline bool yk_history_is_mark(const struct yk_history_entry *entry)
{
    return entry->kind >= YK_HISTORY_START;
}

typedef void yk_history_listener(void *owner, const struct yk_history_entry *entry);

/* What a node shows, or why it does not. */
struct yk_history_picture {
    bool is_live;
    enum yk_fault fault, cause;
    struct yk_id source, fallback;
    struct yk_tile tile;
};

/* A difference from what was reported, which has to last for `length`. */
struct yk_history_delay {
    yk_time length, until; /* 0: there is none */
};

/* What was last reported of a node. It decides how long a change has to last. */
enum yk_history_state {
    YK_HISTORY_STARTING, /* nothing yet about its current pairing, or that it is offline */
    YK_HISTORY_STEADY,   /* no fault, and no fallback */
    YK_HISTORY_IMPAIRED, /* a fallback, or a fault that no driver retries */
    YK_HISTORY_FAILING,  /* a driver is being retried */
    /* Likewise, and its process has only just recovered. A process counts as working as soon as it
     * runs, so one that crashes after some seconds would take two lines for each attempt. */
    YK_HISTORY_RELAPSED
};

/* All zeros: nothing was reported yet. */
struct yk_history_node {
    enum yk_history_state state;
    uint64_t version;      /* of the pairing, at the last check */
    yk_time tile_due;      /* until then, a tile that it was sent may be missing */
    yk_time relapse_until; /* until then, a new failure continues the last one */
    struct yk_history_delay picture_delay, warnings_delay;
    struct {
        bool has_appeared, is_muted;
        enum yk_off off;
        yk_time left_at;
        yk_faults warnings;
        struct yk_history_picture picture;
    } reported;
};

static inline bool yk_history_is_failing(const struct yk_history_node *node)
{
    return node->state >= YK_HISTORY_FAILING;
}

struct yk_history_check {
    const struct yk_peers *peers;
    yk_time now;
    yk_time start_time; /* how long a node or its source may take to start */
    yk_history_listener *listener;
    void *owner;
};

/* Reports what has changed since the last call. True when a change has not lasted long enough yet, so
 * that the node needs another check. */
bool yk_history_node_check(struct yk_history_node *node, const struct yk_history_check *check,
                           const struct yk_peer *peer, struct yk_condition condition);

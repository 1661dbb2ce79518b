/* verdict.h - the one verdict on a node, from its own state and its source's. Tools, APIs, pages,
 * metrics and the screen all show this result. No I/O, no clock. */
#pragma once

#include "core/site/peers.h"
#include "diagnosis/remedy.h"

/* Whether somebody has switched a screen's TV off. One that failed to switch is not "off". */
enum yk_off { YK_OFF_NO, YK_OFF_BY_SETTING, YK_OFF_BY_REMOTE };

/* What is known about a source that narrows a fault down, and so replaces its remedy. */
enum yk_clue { YK_NO_CLUE, YK_ALL_LOSE, YK_OTHERS_RECEIVE, YK_SOURCE_RUNS, YK_SAME_ADDRESS };

struct yk_node_verdict {
    enum yk_fault fault; /* YK_FAULT_NONE: healthy, and the next fifteen members are zero */
    enum yk_impact impact;
    enum yk_fault_owner owner; /* never YK_BLAME_NODE for a fault */
    struct yk_id node;         /* where to look: the node itself or its source */
    bool is_inherited;         /* it follows from the source's state, not from the node's own */
    bool is_from_screens;      /* a source has it because its screens announce it */
    bool is_appliance;         /* `node` is known to be one */
    bool is_on_box;            /* `node` runs on a box; only the control server knows and sets it */
    bool is_box_stream;        /* likewise, if it is a camera or stream there */
    bool is_relayed;           /* `node` is known to be in another network */
    bool is_routed;            /* the stream that is missing has to cross a router */
    bool is_source_unplugged;  /* it is inherited from an appliance that does not respond */
    enum yk_fault cause;       /* what explains the fault, such as a warning; or YK_FAULT_NONE */
    struct yk_id switcher;     /* that of `node`, if it has failed as a whole */
    enum yk_clue clue;
    /* `node` is an appliance that only lacks its agent, so its picture probably continues. */
    bool is_uncontrolled;
    /* These three describe a screen with or without a fault. */
    enum yk_off off;
    bool is_muted;
    struct yk_id fallback; /* the source that it shows instead of its own */
};

/* A verdict's members in JSON, in the same form for every writer. */
#define YK_VERDICT_MEMBERS 6
struct yk_verdict_members {
    struct {
        const char *name, *value;
    } list[YK_VERDICT_MEMBERS];
    struct yk_remedy remedy; /* `list` points to it */
};

/* What a node last reported about itself, warnings included. A node that is pending or in error
 * always has a fault. */
yk_faults yk_faults_of(const struct yk_peer *peer);
/* The fault of its host that keeps a node from being switched, or none. `peer` may be nullptr. */
enum yk_fault yk_obstacle_of(const struct yk_peer *peer);

/* `peer` need not be one of `peers`. */
struct yk_node_verdict yk_verdict_of(const struct yk_peers *peers, const struct yk_peer *peer);
/* The same from a live screen's own announcement alone, for a listener that cannot hear its source. */
struct yk_node_verdict yk_verdict_without_source(const struct yk_peers *peers,
                                                 const struct yk_peer *screen);
/* True if a node is running, although this observer has lost it or has never heard it. */
bool yk_is_only_unheard(const struct yk_peers *peers, const struct yk_id *id);
/* True when it should be counted or raise an alert: the fault of a TV that is off is only shown. */
bool yk_verdict_is_problem(const struct yk_node_verdict *verdict);
/* True when the display may not have followed the last power setting. */
bool yk_has_power_fault(const struct yk_peer *peer);
enum yk_off yk_off_of(const struct yk_peer *peer);
/* "", "setting" or "remote". */
const char *yk_off_name(enum yk_off off);
/* The fallback that a live screen shows instead of its source, or "none". `peer` may be NULL. */
const struct yk_id *yk_fallback_of(const struct yk_peer *peer);
/* True when the node is not live, or its appliance does not respond. */
bool yk_is_offline(const struct yk_peer *peer);
/* True for a live source whose TV tuner is in standby. `peer` may be NULL. */
bool yk_is_in_standby(const struct yk_peer *peer);
/* The verdict that every screen of this source inherits; healthy when `source` is NULL. */
struct yk_node_verdict yk_verdict_from_source(const struct yk_peer *source);
/* The verdict on a node without a current announcement. */
struct yk_node_verdict yk_verdict_make(enum yk_fault fault, const struct yk_id *node,
                                       enum yk_role role);
/* Adds the cause that a switcher's screen announces for its fault. `node` may be NULL. */
void yk_verdict_add_switcher(struct yk_node_verdict *verdict, const struct yk_peer *node);
/* The fault whose label, detail and remedy explain the verdict. Its code stays that of `fault`. */
enum yk_fault yk_verdict_cause(const struct yk_node_verdict *verdict);
/* The fault table's remedy for such a node, which does not name it. */
const char *yk_verdict_general_remedy(const struct yk_node_verdict *verdict);
/* The next step for somebody who can only switch screens and reach their cables. */
const char *yk_verdict_staff_remedy(const struct yk_node_verdict *verdict);
struct yk_remedy yk_verdict_remedy(const struct yk_node_verdict *verdict);
/* True if that remedy takes the place of any other advice, which may need a shell. */
bool yk_verdict_replaces_advice(const struct yk_node_verdict *verdict);
/* The label and detail for people, which can be more exact than those of its code. */
const struct yk_fault_info *yk_verdict_words(const struct yk_node_verdict *verdict);
/* The label to follow the name of the node or its switcher. It is that of the cause, unless the cause
 * is a warning about a device: "the switcher bar: Offline" must not become "Switcher offline". */
const char *yk_verdict_own_label(const struct yk_node_verdict *verdict);
/* The values are valid as long as `verdict` is. */
void yk_verdict_members(struct yk_verdict_members *out, const struct yk_node_verdict *verdict);
const char *yk_fault_owner_name(enum yk_fault_owner owner);

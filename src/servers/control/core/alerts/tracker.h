/* tracker.h - tracks each thing that has a problem, for the log and for alerts (ADR 67).
 *
 * A survey says what is wrong now. The tracker turns successive surveys into failures with a
 * duration, and remembers a problem for a while after its end, so that brief failures add up. All
 * times are monotonic.
 *
 * A node has up to two problems: a minor one for faults that leave a picture, and a major one for
 * all others. So reports and silences of the minor one do not hide the major one. */
#pragma once

#include "control/core/model/devices.h"

#define YK_PROBLEM_MEMORY (600 * YK_SECOND) /* a failure within this time continues a problem */
#define YK_FLAPPING_FAILURES 3              /* from this many on, a problem is flapping */

enum yk_subject { YK_SUBJECT_NODE, YK_SUBJECT_WALL, YK_SUBJECT_SCHEDULE, YK_SUBJECT_SERVER };

enum yk_problem_state {
    YK_PROBLEM_RECOVERED,
    YK_PROBLEM_EXCUSED,  /* not repaired, but harmless or unknown now, as with a TV that is off */
    YK_PROBLEM_SETTLING, /* normal after a switch or a start, unless it lasts */
    YK_PROBLEM_FAILING
};

/* What one survey has found. Zeroed: nothing is wrong. */
struct yk_alert_finding {
    enum yk_problem_state state;
    enum yk_subject subject;
    size_t order;                  /* in the survey */
    struct yk_problem_label group; /* equal for nodes with one cause; "": it stands alone */
    json_t *screens;               /* IDs of those that it affects */
    bool is_unneeded; /* its alert waits, as that of an unused source does for a screen */

    /* Nodes only. */
    enum yk_fault fault;
    enum yk_fault cause;    /* see yk_verdict_cause */
    const char *own_remedy; /* that of the verdict's `clue`, if it has one */
    /* While that problem has an open report, this one gets none. */
    const struct yk_tracked *stand_in;
    bool is_offline; /* and its host may be too */
    bool is_stopped; /* it is offline because it was shut down in order */
    bool is_shown;   /* a screen is paired with it, even one that is off */
    bool is_idle;    /* an unneeded input without a signal, which is no fault for alerts */

    /* Other subjects only. */
    const char *code; /* static */
    json_t *summary, *remedy;
    bool is_urgent; /* its alert is sent without the usual delay */
};

/* Where problems are reported. */
enum yk_alert_outlet { YK_OUTLET_LOG, YK_OUTLET_ALERTS, YK_OUTLETS };

/* The failures of a problem since its last report in one outlet was closed. */
struct yk_alert_tally {
    unsigned failures;
    yk_time since; /* the start of the first */
    yk_time down;  /* their total duration */
};

/* The finding of the last survey in which a node or its appliance was offline. */
struct yk_outage {
    yk_time until; /* it explains a start of the node before this time */
    enum yk_fault fault, cause;
    struct yk_problem_label group;
    bool is_offline;
};

struct yk_tracked {
    json_t *key; /* a YK_NODE_KEY, or another string with a space for other subjects */
    struct yk_alert_finding found;
    struct yk_outage outage;
    enum yk_problem_state state;
    yk_time failed_at, recovered_at; /* most recently */
    yk_time busy_at;                 /* the last survey in which it was not idle */
    yk_time covers_until;            /* before then, its report covers the loss of its screens */
    unsigned failures;
    yk_time longest_gap; /* between two of them */
    bool was_unneeded;   /* in the previous survey */
    bool awaits_stream;  /* a source that was silent, and that no screen has received since */
    bool is_restart;     /* its last failure began with an orderly shutdown */
    bool is_silenced;
    struct yk_alert_tally tallies[YK_OUTLETS];
    struct yk_alert_tally earlier_tallies[YK_OUTLETS]; /* before its last failure */
    bool is_reported[YK_OUTLETS]; /* it is a member of an open report; see reports.h */
};

struct yk_tracker {
    struct yk_tracked **list;
    size_t count, capacity;
    json_t *places;  /* {KEY: index in `list`} */
    size_t findings; /* in the current survey */
    yk_time surveyed_at;
    yk_time settle_time; /* how long a problem can be settling */
};

void yk_tracker_init(struct yk_tracker *tracker, yk_time settle_time);
void yk_tracker_free(struct yk_tracker *tracker);

bool yk_fault_leaves_picture(enum yk_fault fault);
/* The key of the problem that this fault of a node belongs to. That of the major one is the ID. */
#define YK_MINOR_PREFIX "minor "
#define YK_NODE_KEY_SIZE (sizeof YK_MINOR_PREFIX + YK_ID_MAX)
#define YK_NODE_KEY(id, fault) yk_node_key((char[YK_NODE_KEY_SIZE]){0}, id, fault)
const char *yk_node_key(char out[YK_NODE_KEY_SIZE], const char *id, enum yk_fault fault);
/* For a minor problem, the major one of its node; otherwise, or if that is not tracked, NULL. */
const struct yk_tracked *yk_problem_major(const struct yk_tracker *tracker,
                                          const struct yk_tracked *problem);
/* Its key; for both problems of a node, the node's ID. */
const char *yk_problem_key(const struct yk_tracked *problem);
/* NULL: it is not tracked. */
struct yk_tracked *yk_problem_find(const struct yk_tracker *tracker, const char *key);
/* Returns a problem that an earlier run of the server has reported. Call it before a survey. */
struct yk_tracked *yk_problem_restore(struct yk_tracker *tracker, const char *key);

/* A survey is one call of begin, any number of note, and one of end. */
void yk_tracker_begin(struct yk_tracker *tracker);
/* Returns the finding for the caller to fill in. Of several states, the worst counts. */
struct yk_alert_finding *yk_tracker_note(struct yk_tracker *tracker, const char *key,
                                         enum yk_subject subject, enum yk_problem_state state);
void yk_tracker_end(struct yk_tracker *tracker, yk_time now);

/* How long a problem must be gone before it counts as over: `usual`, or more if it is flapping. */
yk_time yk_problem_hold(const struct yk_tracked *problem, yk_time usual);

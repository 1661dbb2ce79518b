/* reports.h - decides when problems are reported, which of them together, and when a report ends.
 * A report is an entry of the log, or an alert. A problem is in at most one report of an outlet. */
#pragma once

#include "control/core/alerts/tracker.h"

struct yk_problem_report {
    struct yk_problem_report *next;
    json_int_t id;
    bool is_restored; /* from the database, and not reviewed since */
    struct {
        yk_time written_at;
        int64_t began_ms;   /* monotonic; negative if it was before the boot */
        bool is_end_unseen; /* it was over at the first survey after a restart */
        bool is_inherited;  /* from an earlier run of the server */
        int64_t counted_ms; /* if so: since then, it counts towards its alert; monotonic */
    } entry;                /* of the log */
    size_t count;
    struct yk_tracked *members[];
};

struct yk_reports {
    enum yk_alert_outlet outlet;
    yk_time after;    /* how long the failures of a problem must last in total */
    yk_time recovery; /* how long it must be gone */
    size_t burst;     /* a review opens at most this many, and closes as many; the rest wait */
    /* `opened` is called for a new report; at each later review, one of the other two is. */
    void (*opened)(struct yk_control *control, struct yk_problem_report *report);
    void (*continued)(struct yk_control *control, struct yk_problem_report *report);
    void (*closed)(struct yk_control *control, struct yk_problem_report *report);
    struct yk_problem_report *list, *last; /* oldest first */
};

void yk_reports_free(struct yk_reports *reports);
/* Ends all reports without a call of `closed`. Their problems can be reported again. */
void yk_reports_abandon(struct yk_reports *reports);
/* Returns a new object that has the YK_KEY_OF of each open report. */
json_t *yk_reports_keys(const struct yk_reports *reports);
/* Adds a saved report, given its description. NULL: all its members are in other reports. */
struct yk_problem_report *yk_reports_restore(struct yk_reports *reports, struct yk_tracker *tracker,
                                             json_int_t id, const json_t *alert);
/* To be called after each survey. True when something will be due without a further change. */
bool yk_reports_review(struct yk_control *control, struct yk_reports *reports,
                       const struct yk_tracker *tracker);

/* The earliest start of its members, and their highest count and downtime. */
struct yk_alert_tally yk_report_tally(const struct yk_problem_report *report,
                                      enum yk_alert_outlet outlet);
/* Returns a new list with the keys of the members that have not recovered. */
json_t *yk_report_remaining(const struct yk_problem_report *report, enum yk_alert_outlet outlet);

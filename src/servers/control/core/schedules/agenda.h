/* agenda.h - the runs that are due, in the order in which they start.
 *
 * It is made in one pass over the schedules, so that no run has to look at the others. It must be
 * cleared when a record or the clock changes. */
#pragma once

#include "control/core/schedules/schedule.h"

struct yk_due_run {
    const char *name; /* the key of its schedule */
    yk_local_time due;
    json_int_t delay_ms; /* above 0: it is only for the screens with this delay */
    json_int_t asked_ms; /* the delay without the wait for a lock, which only makes a run late */
    bool has_met_lock;
    /* For its settings: just before its time, and above that of every run before it, also of one at
     * the same instant. A setting with this stamp or a later one is therefore the work of a person,
     * or of this run before a restart. */
    json_int_t stamp;
    json_int_t position; /* the stamp that it has without a delay; see later_runs.h */
    bool has_run;        /* only among `plans` */
};

struct yk_due_runs {
    struct yk_due_run *list;
    size_t count, capacity, taken;
};

/* Zeroed when it is empty. */
struct yk_agenda {
    struct yk_due_runs runs;
    struct yk_due_runs plans; /* the runs that go into `later`, also past ones that have overtaken a
                                 delayed run */
    json_t *later;            /* see later_runs.h */
};

/* When a schedule's next run is due, delayed or not, in Unix ms; INT64_MAX: never. */
json_int_t yk_agenda_due_time(const struct yk_control *control, const struct yk_schedule *schedule);

void yk_agenda_fill(struct yk_agenda *agenda, struct yk_control *control);
void yk_agenda_clear(struct yk_agenda *agenda);
bool yk_agenda_is_done(const struct yk_agenda *agenda);
/* Takes the next run of an agenda that is not done. Returns NULL instead while it still has to find
 * out what the runs change, which it spreads over several calls. */
const struct yk_due_run *yk_agenda_next(struct yk_agenda *agenda, struct yk_control *control);

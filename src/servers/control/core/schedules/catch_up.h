/* catch_up.h - finds the screens that somebody has changed since a schedule was due.
 *
 * Each switch has a request number, which is its wall time only if the clock was right. So the
 * numbers given out since the start are remembered by monotonic time. A switch made while control
 * was down gets its number when it is heard, and therefore counts as later than any missed run. */
#pragma once

#include "control/core/model/state.h"

#define YK_TIMELINE_MINUTES 1024 /* more than the catch-up window */

/* Zeroed at first. */
struct yk_timeline {
    yk_time began_at;
    json_int_t first_request, last_request; /* the highest one then, and so far */
    struct yk_timeline_minute {
        json_int_t wall_minute;
        json_int_t request_before;
        yk_time last_at;
    } minutes[YK_TIMELINE_MINUTES]; /* a ring of the minutes that had requests */
    uint64_t count;
};

/* To be called when the records are loaded, and then at the end of each step. */
void yk_timeline_begin(struct yk_timeline *timeline, const struct yk_control *control);
void yk_timeline_update(struct yk_timeline *timeline, const struct yk_control *control);

/* Returns a new `spared` of a switch, with the screens that a person has switched or set since
 * `due_ms` (choices.h). `stamp` is that of the run's settings. Unless it `is_exact`, one change
 * spares all of a screen. */
json_t *yk_changed_screens(struct yk_control *control, const struct yk_timeline *timeline,
                           json_int_t due_ms, json_int_t stamp, bool is_exact);

/* repairs.h - asks root to repair a first box's database, but only a few times a day, so that a
 * failing disk does not cause endless restarts. */
#pragma once

#include "base/clock.h"
#include "box/link/request.h"

struct yk_box_repairs {
    bool is_needed;
    unsigned damages;      /* found lately */
    yk_time damages_until; /* when that count starts again */
};

/* A damage counts once, however many attempts its repair takes. */
void yk_box_repairs_note(struct yk_box_repairs *repairs, bool is_needed, yk_time now);
/* Blocks until root replies. Leaves `reply` unchanged if no repair is needed. */
void yk_box_repairs_attempt(const struct yk_box_repairs *repairs, struct yk_box_reply *reply);

/* site_clock.h - keeps the boxes' clocks with the server's, and sets them all for an admin
 * (docs/reference/boxes.md#time). Nothing here is saved. */
#pragma once

#include "control/core/access/call.h"
#include "control/core/boxes/box_errands.h"

extern const struct yk_box_errand yk_time_errand;

void yk_post_clock(struct yk_call *call);

struct yk_site_clock *yk_site_clock_new(void);
/* To be called in each step, before yk_box_errands_advance. */
void yk_site_clock_advance(struct yk_control *control);
void yk_site_clock_free(struct yk_site_clock *site);

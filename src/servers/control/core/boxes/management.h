/* management.h - runs the parts of box management in order: adoption, key rotation, the site's
 * clock, errands, queued requests and sealed copies. */
#pragma once

#include "control/core/control.h"

void yk_box_management_init(struct yk_control *control);
void yk_box_management_fini(struct yk_control *control);

/* Call once in each step, before saving. */
void yk_box_management_advance(struct yk_control *control);

/* Passes a job's results to the part that started it. */
void yk_box_management_job_ended(struct yk_control *control, const struct yk_box_results *results);

/* Has the site's new time zone sent to every box. */
void yk_box_management_zone_changed(struct yk_control *control);

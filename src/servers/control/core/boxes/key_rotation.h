/* key_rotation.h - replaces the site key on all boxes (ADR 80). The core never sees the new key. */
#pragma once

#include "control/core/access/call.h"

void yk_post_key_rotation(struct yk_call *call);
/* False if the job is not one of the rotation. */
bool yk_key_rotation_job_ended(struct yk_control *control, const struct yk_box_results *results);
/* To be called in each step. */
void yk_key_rotation_advance(struct yk_control *control);
/* Reports a rotation that was running when the records were saved. */
void yk_key_rotation_loaded(struct yk_control *control);
void yk_key_rotation_free(struct yk_control *control);

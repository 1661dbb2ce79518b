/* adoption.h - adopts one box at a time (docs/reference/control-api.md#boxes).
 *
 * Each stage can be repeated. A box drops its code when it confirms, so the box's record keeps a
 * digest of the code until the last stage. With it, a repeated call continues with the box key. */
#pragma once

#include "control/core/access/call.h"

struct yk_adoption *yk_adoption_new(void);
void yk_adoption_free(struct yk_adoption *adoption);
bool yk_adoption_is_running(const struct yk_control *control);

void yk_post_box(struct yk_call *call);
/* Only says whether the caller may have the file; the shell draws the code. */
void yk_post_box_file(struct yk_call *call);

/* Handles the end of the job of YK_CONTROL_BOX_JOB. */
void yk_adoption_job_ended(struct yk_control *control, const struct yk_box_results *results);
/* To be called in each step, before yk_saving_advance. */
void yk_adoption_advance(struct yk_control *control);
/* To be called when the store is free. Returns a new call that has changes to save, or NULL. */
struct yk_call *yk_adoption_next_save(struct yk_control *control);

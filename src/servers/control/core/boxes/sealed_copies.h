/* sealed_copies.h - decides when the boxes get a new sealed copy of the database.
 *
 * After an edit, the counter is raised and saved. Only then is each box sent the database, which
 * the shell seals as it is on the disk. */
#pragma once

#include "control/core/boxes/box_errands.h"

extern const struct yk_box_errand yk_keep_errand;

/* Schedules a copy for these records, by record_types.h. To be called with the loaded ones. */
void yk_sealed_copies_schedule(struct yk_control *control, json_t *records);
/* Takes note of the `records` of a job that has succeeded. */
void yk_sealed_copies_saved(struct yk_control *control, json_t *records);
/* To be called in each step, before yk_saving_advance. */
void yk_sealed_copies_advance(struct yk_control *control);

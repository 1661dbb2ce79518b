/* box_export.h - keeps each node's export current, so that its box can be replaced when it is dead. */
#pragma once

#include "control/core/boxes/box_errands.h"

extern const struct yk_box_errand yk_export_errand;
/* Sends a box that has lost a source's playlist the copy in that source's export. */
extern const struct yk_box_errand yk_playlist_errand;

/* Records what any successful request tells about the box's nodes. */
void yk_box_export_note(struct yk_control *control, const struct yk_box_job *job,
                        const json_t *result);

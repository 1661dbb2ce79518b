/* box_replacement.h - has a new box add the heirs of a replaced box's nodes (heirs.h), one at a time,
 * and gives each the place of its former device. Also tells desks when a computer was replaced. */
#pragma once

#include "control/core/access/call.h"
#include "control/core/boxes/box_errands.h"

extern const struct yk_box_errand yk_replacement_errand;

/* To be called when the store is free. Returns a new call that hands a device over, or NULL. */
struct yk_call *yk_replacement_review(struct yk_control *control);

/* The handlers of /boxes/ID/replacement. */
void yk_get_replacement(struct yk_call *call);
void yk_post_replacement(struct yk_call *call);
void yk_delete_replacement(struct yk_call *call);

/* box_heirs.h - the part of a hand-over that boxes have to carry out; see box_replacement.h. */
#pragma once

#include "control/core/access/call.h"

/* Puts among the call's changes the desks that list `gone`, and if one box's screen replaces
 * another's, the heirs of the old box's nodes. */
void yk_hand_over_to_boxes(struct yk_call *call, const char *gone, const char *successor);
/* The IDs in a desk's list, from its record in box_nodes; NULL for any other. */
const json_t *yk_desk_computers(const json_t *record);

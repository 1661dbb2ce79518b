/* box_id.h - the ID that a box generates for itself. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"

#define YK_BOX_ID_SIZE sizeof "box-7kq2m9xd"

bool yk_box_id_make(char id[YK_BOX_ID_SIZE], struct yk_refusal *why);
bool yk_box_id_is_valid(const char *text);
/* True for a box's ID, also with a suffix, as the box's other nodes have it. False without a digit,
 * as in "box-entrance", although one in 20 boxes from before 0.8.0 has none. */
bool yk_is_generated_id(const char *text);

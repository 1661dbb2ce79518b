/* takeover.h - keeps the ways back of a takeover. calls/takeovers.h starts and
 * ends it, and model/holds.h has its records. */
#pragma once

#include "control/core/switching/switch.h"

/* Returns the record for a line of the start, and adds it if there is none. */
json_t *yk_takeover_hold(const struct yk_switch_line *line);
/* Does for the start of a takeover what yk_switch_keep_undo does for other requests. */
void yk_takeover_keep_way_back(const struct yk_switch_line *line, const char *member,
                               json_t *way_back);
/* Puts the successor, which may be NULL, in the place of a screen or source in the takeover. */
void yk_takeover_hand_over(struct yk_call *call, const struct yk_device *gone,
                           const char *successor);

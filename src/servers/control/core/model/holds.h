/* holds.h - the locks of a takeover. They are kept apart from those of people, which stay as they are
 * beneath them, and count again afterwards.
 *
 *   holds  ID: by (the preset), takeover (its request), and the device's way back: `lines` and
 *          `settings`, as its entries in an undo record
 *
 * All belong to one takeover, and end together; see calls/takeovers.h. The record of a USB port
 * or a source has its way back, but locks nothing. */
#pragma once

#include "control/core/model/devices.h"

#define YK_HOLDS "holds"

constexpr json_int_t YK_TAKEOVER_MS = 12 * 60 * YK_MINUTE_MS;

/* Any record of the takeover that has not been ended, even if its time is over; NULL: none. */
json_t *yk_hold_any(const struct yk_control *control);
/* True while this preset's takeover lasts. */
bool yk_is_taking_over(const struct yk_control *control, const char *preset);
/* The takeover's lock on a screen; NULL: none. `id` may be NULL. */
json_t *yk_hold_on(const struct yk_control *control, const char *id);
/* The lock that is in force: a takeover's, or else a person's; NULL: none. */
json_t *yk_lock_on(const struct yk_control *control, const char *id);
/* Where the device was before the takeover, if the record has `lines`. */
struct yk_position yk_hold_way_back(const json_t *hold);
/* Saves and shows a change of a record. */
void yk_hold_changed(struct yk_control *control, const char *id);

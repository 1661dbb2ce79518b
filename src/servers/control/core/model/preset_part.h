/* preset_part.h - an account's own part of a preset that has "by_room" (ADR 75).
 *
 * The part has one line for each of the account's screens, and depends on nothing that the preset
 * gives to other screens. Views, runs and schedules get it in the place of the stored lines. */
#pragma once

#include "control/core/model/rights.h"

/* True when the account gets its part of the preset instead of the whole. */
bool yk_preset_is_in_part(const struct yk_rights *rights, const json_t *preset);
/* Returns a new reference to the lines that the account sees and runs. Of a hidden preset, which
 * only its schedule can run, that is its part too. */
json_t *yk_preset_lines(const struct yk_rights *rights, const json_t *preset);
/* Returns the new object {SOURCE: channel} that goes with these `lines` of yk_preset_lines. A part
 * has the channels of the sources that it shows. */
json_t *yk_preset_channels(const struct yk_rights *rights, const json_t *preset,
                           const json_t *lines);
/* Returns a new list with the lines of a run: those above, and one for each channel. */
json_t *yk_preset_run_lines(const struct yk_rights *rights, const json_t *preset);
/* True when the account's part is not empty, with or without "by_room". */
bool yk_preset_has_part(const struct yk_rights *rights, const json_t *preset);
/* True when the account sees the preset, whole or in part. */
bool yk_sees_preset(const struct yk_rights *rights, const json_t *preset);
/* True when a schedule of the whole site runs a preset of which the account has a part. It then
 * sees the times, but not the results. */
bool yk_sees_schedule_in_part(const struct yk_rights *rights, const json_t *schedule);

/* setting_lines.h - the `set` of a line: its form, and who may set what on which screen. A screen's
 * settings have a line of their own in a switch, so they never delay or decide its pairing. */
#pragma once

#include "control/core/switching/switch.h"

/* Refuses the call unless `set`, of the line with this index, has valid keys and values. */
bool yk_check_settings(struct yk_call *call, size_t index, json_t *set);
/* Reads a checked `set` into zeroed `values`, and returns its keys. A fallback that names no source
 * sets `problem`, as in names.h. The end of a message counts from `as_of_ms`; 0: from now. */
yk_setting_set yk_read_settings(const struct yk_rights *rights, const json_t *set,
                                json_int_t as_of_ms, struct yk_settings *values, json_t **problem);
/* Adds values to the screen's line of settings. Those that name the screen come first, and win over
 * patterns. Returns the keys that already have another value. */
yk_setting_set yk_add_settings(struct yk_switch *request, const struct yk_device *screen,
                               const struct yk_settings *values, yk_setting_set keys,
                               bool is_named);
/* Decides the lines of settings that may not go. Keys that are refused move to lines of their own,
 * and the other keys go. */
void yk_admit_settings(struct yk_switch *request, const struct yk_rights *rights);
/* Decides a line because the screen does not support its keys. */
void yk_settings_decide_unsupported(struct yk_switch_line *line, const struct yk_device *screen);

/* Returns the new `set` that a preset stores for a checked one, or refuses the call and returns
 * NULL. `screen` is the line's stored word. */
json_t *yk_keep_settings(struct yk_call *call, const char *screen, const json_t *set);
#define YK_RECORDED_SETTINGS                                              \
    (YK_SETTING_BIT(YK_SETTING_POWER) | YK_SETTING_BIT(YK_SETTING_MUTE) | \
     YK_SETTING_BIT(YK_SETTING_VOLUME))
/* Returns a new `set` with a screen's power, volume and mute; NULL: it has none of them. */
json_t *yk_record_settings(const struct yk_control *control, const struct yk_device *screen);

#define YK_MESSAGE_ENDED "ended" /* the reason of a line whose message came too late */
void yk_settings_decide_ended(struct yk_switch_line *line);

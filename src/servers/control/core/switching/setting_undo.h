/* setting_undo.h - takes settings back, and makes one request out of the steps of a slider. */
#pragma once

#include "control/core/switching/switch.h"

/* Adds a line that is about to be sent to its request's undo record. */
void yk_settings_remember(const struct yk_switch_line *line, const struct yk_setting_state *state);
/* True when the `settings` of an undo record changed a channel that was not known. */
bool yk_undo_lacks_channel(json_t *settings);
/* Adds the lines that take back the `settings` of an undo record. */
void yk_undo_settings(struct yk_switch *undo, json_t *settings);
/* The same for a line of the log. */
void yk_undo_logged_settings(struct yk_switch *undo, const json_t *line);
/* Decides the admitted keys of an undo that somebody else has changed since. */
void yk_undo_spare_settings(struct yk_switch *undo);

/* To be called before a request is sent. If it continues its panel's last one, by setting only the
 * volume of the same screens soon after, it takes over that one's number, log row and undo. */
void yk_slider_continue(struct yk_switch *request);

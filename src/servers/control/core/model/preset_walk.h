/* preset_walk.h - what a preset's lines give to each screen of an account.
 *
 * Nothing is cached. A walk begins with one pass over the lines, and can end at any screen. */
#pragma once

#include "control/core/model/rights.h"

/* The JSON is borrowed from the lines. */
struct yk_preset_target {
    const struct yk_device *screen;
    const json_t *route; /* the line with its "source" or "previous"; NULL: there is none */
    json_t *values[YK_SETTING_END]; /* of `keys` */
    yk_setting_set keys;
    yk_setting_set named; /* given for the screen itself, not for a room or a pattern */
};

/* Returns false to end the walk. */
typedef bool yk_preset_visitor(const struct yk_preset_target *target, void *context);

/* Visits the screens that the lines name, in that order, and then those of rooms and patterns. As
 * in a run, a screen's own line wins. Returns false when the visitor has ended the walk. */
bool yk_preset_walk(const struct yk_rights *rights, const json_t *lines, yk_preset_visitor *visit,
                    void *context);

/* The settings that a preset skips if the screen does not support them. */
yk_setting_set yk_preset_optional_keys(const struct yk_device *screen, yk_setting_set named);
/* True when it has a "source" or "previous". */
bool yk_line_has_route(const json_t *line);
/* The settings that any of its lines has. */
yk_setting_set yk_preset_keys(const json_t *preset);
/* True when one of its lines is for exactly this ID, room or pattern. */
bool yk_preset_has_word(const json_t *preset, const char *word);

/* impact_scope.h - which lines of presets an edit of devices or rooms can affect.
 *
 * It lists the words that certainly mean the same after the edit. Every other line counts as
 * affected: patterns, unknown words, and the tiles and USB ports that depend on other lines. */
#pragma once

#include "control/core/model/rights.h"

struct yk_impact_scope {
    json_t *screens, *sources; /* {WORD: true} */
    /* Root's. Unless a source has changed, their `among` has the affected screens. */
    struct yk_rights before, after;
    bool revives_room; /* that a preset still names, and which hides it from the other rooms */
};

struct yk_impact_scope yk_impact_scope_new(struct yk_control *before, struct yk_control *after);
void yk_impact_scope_free(struct yk_impact_scope *scope);
/* Returns a new list of the preset's affected lines, including those for its channels. */
json_t *yk_impact_scope_lines(const struct yk_impact_scope *scope, const json_t *preset);
/* True if an account with this list of rooms can be affected. */
bool yk_impact_scope_has_room(const struct yk_impact_scope *scope, const json_t *rooms);

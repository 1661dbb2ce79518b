/* impact_scope.h - which lines of presets an edit of devices or rooms can affect.
 *
 * It lists the words that certainly mean the same after the edit. Every other line counts as
 * affected: patterns, unknown words, and the tiles and USB ports that depend on other lines. */
#pragma once

#include "control/core/model/rights.h"

struct yk_impact_scope {
    json_t *screens, *sources; /* {WORD: true} */
    /* Root's. Unless a source has changed, rooms and patterns match only the affected screens. */
    struct yk_rights before, after;
};

struct yk_impact_scope yk_impact_scope_new(struct yk_control *before, struct yk_control *after);
void yk_impact_scope_free(struct yk_impact_scope *scope);
/* Returns a new list of the preset's affected lines, including those for its channels. */
json_t *yk_impact_scope_lines(const struct yk_impact_scope *scope, const json_t *preset);

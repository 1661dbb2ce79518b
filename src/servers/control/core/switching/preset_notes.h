/* preset_notes.h - warnings about a preset that can be saved, but will not run as it is written. */
#pragma once

#include "control/core/access/names.h"

/* Returns a new list with a note for each USB source that the preset's lines give to several of
 * the account's ports. It is no error, because releases up to 0.2.0 saved such presets. */
json_t *yk_preset_notes(const struct yk_rights *rights, const json_t *lines);

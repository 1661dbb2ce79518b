/* preset_match.h - whether a preset is active (docs/reference/switching.md#the-active-preset). */
#pragma once

#include "control/core/model/rights.h"

/* True when the account's screens have the sources, tiles and settings of these lines. */
bool yk_preset_is_active(const struct yk_rights *rights, const json_t *lines, json_t *channels);

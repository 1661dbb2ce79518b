/* preset_view.h - a preset as the API shows it to an account. */
#pragma once

#include "control/core/model/rights.h"

/* Returns a new object. */
json_t *yk_preset_view(const struct yk_rights *rights, const char *name);

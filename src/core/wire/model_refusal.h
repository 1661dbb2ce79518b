/* model_refusal.h - settings that a device's model has refused. Their keys are no longer in `can`,
 * but a reset is accepted, and ends the warning (docs/spec/extensions.md#settings). */
#pragma once

#include "core/wire/fault.h"
#include "core/wire/settings.h"

/* The keys whose refusal is among `faults`, and that have no value in `values`. */
yk_setting_set yk_refusals_reset_by(yk_faults faults, const struct yk_settings *values);
/* Returns `faults` without the refusals of these keys. */
yk_faults yk_refusals_clear(yk_faults faults, yk_setting_set keys);

/* deferral_channels.h - how a delay or skip affects TV channels. `deferred` holds the run's deferrals.
 * A request has `named` devices (NULL: all), and changes the `chosen` ones; both are {ID: true}. */
#pragma once

#include "control/core/schedules/deferrals.h"

/* A screen also stands for the channel that it shows. */
bool yk_deferrals_is_meant(const struct yk_rights *rights, const json_t *named, const char *id);
/* A screen that now runs sooner needs the channel of the source that it will get. */
void yk_deferrals_add_channels(const struct yk_rights *rights, struct yk_targets targets,
                               const json_t *deferred, json_t *chosen, json_int_t delay_ms,
                               bool has_started);
/* Returns a new {SCREEN: true} of the screens that the run reaches only through a channel. They get
 * deferrals too, so that one room's request cannot shorten another's. */
json_t *yk_deferrals_bystanders(const struct yk_rights *rights, struct yk_targets targets,
                                json_t *deferred, json_t *chosen, const json_t *named);

enum yk_deferral_scope {
    YK_DEFER_ITSELF,     /* a screen, or a source that the request names */
    YK_DEFER_BY_SCREENS, /* a source, for as long as a screen holds its channel */
    YK_DEFER_AS_BEFORE,
};

/* Changes the deferral of one device. Call yk_deferrals_hold_channels afterwards. */
void yk_deferrals_put(json_t *deferred, const char *id, const struct yk_deferral *deferral,
                      enum yk_deferral_scope scope);
/* Defers each channel that is still to come for as long as any screen that shows its source now,
 * and until the first screen gets that source. Returns true if that changes anything. */
bool yk_deferrals_hold_channels(const struct yk_control *control, struct yk_targets targets,
                                json_t *screens, bool has_started);

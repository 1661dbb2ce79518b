/* site_settings.h - site-wide settings: those of control.json, overridden by what an admin has set
 * through the API. */
#pragma once

#include "control/core/call.h"

/* Returns a new object with the `name` and `time_zone` in effect. */
json_t *yk_site_settings(const struct yk_control *control);
/* Handles PUT /site. A null or empty name restores the configured one. */
void yk_put_site(struct yk_call *call);

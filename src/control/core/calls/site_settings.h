/* site_settings.h - changes site-wide settings, which override those of control.json. */
#pragma once

#include "control/core/access/call.h"

/* Handles PUT /site. A null or empty name restores the configured one. */
void yk_put_site(struct yk_call *call);

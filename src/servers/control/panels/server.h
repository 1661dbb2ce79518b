/* server.h - a surface for panels: it listens while its account exists, and admits the addresses
 * that the configuration allows (docs/control/panels.md). */
#pragma once

#include "control/panels/panel.h"

/* Adds the surface, unless the configuration leaves it out. `settings` is borrowed. */
void yk_panels_add(struct yk_surfaces *all, struct yk_control *core,
                   const struct yk_panel_settings *settings, const struct yk_dialect *dialect);

/* server.h - a surface for panels: it listens while its account exists, and admits the addresses
 * that the configuration or that account allows (docs/control/panels.md). */
#pragma once

#include "control/panels/panel.h"

/* Adds the surface. The texts of `settings` are borrowed. */
void yk_panels_add(struct yk_surfaces *all, struct yk_control *core,
                   const struct yk_panel_settings *settings, const struct yk_dialect *dialect);

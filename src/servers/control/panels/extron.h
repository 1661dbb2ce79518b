/* extron.h - the Extron SIS commands that the line protocol's port also accepts. */
#pragma once

#include "control/panels/panel.h"

/* Handles an Extron command at the start of the input. False: there is no whole one. */
bool yk_extron_read(struct yk_panel *panel);
/* The reply to a tie that failed with this outcome or API error. */
const char *yk_extron_error(const char *outcome);

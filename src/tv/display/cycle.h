/* cycle.h - the off-and-on check of a display. Without network standby, a display obeys "off" and
 * never hears "on". */
#pragma once

#include "base/refusal.h"
#include "display/settings.h"

/* Switches the display off, waits, switches it on and selects its input, as an agent would. Blocks
 * for about a minute, and for less than a box allows a command. */
bool yk_display_cycle(const struct yk_display_settings *settings, struct yk_refusal *why);

/* reset_settings.h - makes the other nodes forget the settings of a node that was removed. They
 * would otherwise restore them to the next node with its ID. */
#pragma once

#include "core/wire/settings.h"

/* `saved` is what the node had; nothing is sent if it had no values. A failure is printed as a
 * warning. */
void yk_reset_settings(const struct yk_id *node, const struct yk_settings *saved);

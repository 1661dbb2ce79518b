/* missing.h - finds what this host lacks for USB/IP, for `yoke agent --check`. */
#pragma once

#include "core/wire/protocol.h"
#include "drivers/usbip/places.h"

/* Calls `note` with a line for each missing thing and its remedy, or with one line that nothing
 * is missing. Changes nothing. */
void yk_usbip_missing_text(const struct yk_usbip_paths *paths, enum yk_role role, bool needs_tool,
                           void (*note)(const char *line));

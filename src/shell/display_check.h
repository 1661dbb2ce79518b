/* display_check.h - the display's part of "agent --check". */
#pragma once

#include "config/config.h"

/* Warns of what this host lacks for the configured display. */
void yk_display_check_host(const struct yk_config *config, void (*warn)(const char *line));
/* True when "--device" has a display to query. */
bool yk_display_has_device(const struct yk_config *config);
/* Reads the display's state without switching it, and passes one line to `fact`. */
bool yk_display_check_device(const struct yk_config *config, void (*fact)(const char *line),
                             struct yk_refusal *why);

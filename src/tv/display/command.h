/* command.h - any display, through commands that the configuration names. */
#pragma once

#include "display/display.h"

extern const struct yk_display_ops yk_display_command;

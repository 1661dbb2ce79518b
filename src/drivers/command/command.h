/* command.h - the driver `command`: a screen is an output of another maker's switcher, which a
 * program controls, and a source is one of its inputs (docs/reference/switchers.md). */
#pragma once

#include "drivers/driver.h"

extern const struct yk_driver_ops yk_driver_command_source, yk_driver_command_screen;

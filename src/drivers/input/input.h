/* input.h - the driver that carries a desk's keyboard and mouse to a computer
 * (docs/spec/input-link.md). */
#pragma once

#include "drivers/driver.h"

extern const struct yk_driver_ops yk_driver_input_desk, yk_driver_input_computer;

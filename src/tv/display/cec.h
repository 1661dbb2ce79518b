/* cec.h - HDMI CEC through the kernel's /dev/cecN. */
#pragma once

#include "display/display.h"

extern const struct yk_display_ops yk_display_cec;

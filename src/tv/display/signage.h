/* signage.h - Samsung, LG and Sony displays over TCP, directly or through a serial server. */
#pragma once

#include "display/display.h"

extern const struct yk_display_ops yk_display_signage;

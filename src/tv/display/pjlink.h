/* pjlink.h - projectors and displays on the network, with PJLink. */
#pragma once

#include "display/display.h"

extern const struct yk_display_ops yk_display_pjlink;

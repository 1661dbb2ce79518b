/* window.h - starts libmpv with a window that fills the screen: on the X server that DISPLAY names,
 * else on the graphics card itself. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/refusal.h"

struct mpv_handle;

/* Waits for the window. `options` are mpv's, "NAME=VALUE"; they override ours. NULL and `why` when
 * there is no window. `has_v4l2`: the host has a V4L2 decoder (hardware.h). */
struct mpv_handle *yk_window_open(const char *const *options, size_t count, bool has_v4l2,
                                  struct yk_refusal *why);

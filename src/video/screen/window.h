/* window.h - starts libmpv with a window that fills the screen: on the X server that DISPLAY names,
 * else on the graphics card itself. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/refusal.h"
#include "screen/player.h"
#include "screen/ts/selector.h"

/* The largest frame, which bounds the decoder's memory. Any shape of this area is accepted. */
#define YK_FRAME_SIZE_MAX "8192x4352"
#define YK_FRAME_PIXELS_MAX "35651584"

#define YK_ASPECT_ASSUMED (16.0 / 9) /* of the window, until mpv has reported it */
/* Seconds, as mpv's audio-delay. Drawing starts when a frame is due, and then waits for the display's
 * refresh. Together they take about this long. */
#define YK_AUDIO_DELAY "0.015"

struct mpv_handle;
struct yk_window_place;

/* Waits for the window. The user's options for mpv override ours. NULL and `why` when there is no
 * window. `has_v4l2`: the host has a V4L2 decoder (hardware.h). */
struct mpv_handle *yk_window_open(const struct yk_player_options *options,
                                  const struct yk_window_place *place, bool has_v4l2,
                                  struct yk_refusal *why);
/* True when a property of mpv is "no". */
bool yk_window_is_disabled(struct mpv_handle *mpv, const char *property);
bool yk_window_is_enabled(struct mpv_handle *mpv, const char *property);
bool yk_window_draws_in_software(struct mpv_handle *mpv);
/* mpv is given one audio track only, so the receiver takes over its options "aid" and "alang". */
struct yk_preferences yk_window_extract_preferences(struct mpv_handle *mpv);

/* fallback.h - decides when the player leaves a default that does not work on this host. Each
 * fallback is taken once and lasts until the player restarts. None overrides the user's choice. */
#pragma once

#include "core/wire/types.h"
#include "media/playback.h"

struct yk_fallback {
    bool has_device_option; /* it overrides the node's audio output too */
    bool may_change_device;
    bool must_detect_interlacing; /* mpv has no deinterlace=auto before 0.38 */
    unsigned threads;             /* to decode with when one is too slow; 0: keep the number */
    unsigned late_streams;        /* in a row */
};

/* `options` are the user's options for mpv, "NAME=VALUE". */
struct yk_fallback yk_fallback_plan(const char *const *options, size_t count);
/* Call this when the sound device did not open. Returns the device to try next, or NULL. */
const char *yk_fallback_sound_device(struct yk_fallback *fallback, enum yk_playback_state cause);
/* Call this at the end of a stream that was decoded in software, with the picture's last delay.
 * Returns the number of decoder threads to use from now on, or 0 for no change. */
unsigned yk_fallback_threads(struct yk_fallback *fallback, double delay_s, yk_time played);

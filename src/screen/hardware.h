/* hardware.h - finds the sound cards and video decoders that the player can open. Call it inside
 * the sandbox, so that the answers hold for mpv. `dev` is the device folder, "/dev". */
#pragma once

#include "media/playback.h"

struct yk_decoder_support {
    bool has_v4l2; /* a stateful V4L2 decoder for H.264, as on a Raspberry Pi 4 */
    enum yk_playback_state software_cause; /* to report when mpv decodes in software */
};

/* Opens each device, which may wait for a GPU to wake up. */
struct yk_decoder_support yk_hardware_decoders(const char *dev);
/* Why the sound device did not open. `error` is the message of mpv's audio output, or "". */
enum yk_playback_state yk_hardware_sound_failure(const char *dev, const char *error);

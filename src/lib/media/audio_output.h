/* audio_output.h - the values of a screen's "audio_output": "hdmi" for the output that has a TV, or
 * the name of an ALSA device. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"

#define YK_AUDIO_OUTPUT_TV "hdmi"
#define YK_AUDIO_OUTPUT_MAX 128 /* bytes, terminated */

/* False and `why`, with this exit status, if the value is invalid. `place` names its origin. */
bool yk_audio_output_check(const char *value, const char *place, enum yk_exit exit,
                           struct yk_refusal *why);
bool yk_audio_output_is_tv(const char *value);
/* ALSA's name, without the prefix that mpv's option has. Points into `value`. */
const char *yk_audio_output_device(const char *value);

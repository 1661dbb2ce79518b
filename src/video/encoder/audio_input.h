/* audio_input.h - records the ALSA device of a capture or desktop source. A thread of its own reads
 * the device, reports its failures as warnings and reopens it, so the video never waits for audio. */
#pragma once

#include "encoder/source.h"

struct yk_audio_input;

/* Enters the sandbox, with access to `paths`, and starts recording if the source has an audio
 * device. Audio is discarded while the output is stopped. NULL without audio. */
struct yk_audio_input *yk_audio_input_confine(struct yk_source *source, const char *const *paths);
/* Stops recording. `input` may be NULL. */
void yk_audio_input_close(struct yk_audio_input *input);
/* Starts the output, with an audio track if a device is configured. The track is silent while the
 * device fails. Returns 0 or a libav error. */
int yk_audio_input_start_output(struct yk_source *source);

/* audio.h - encodes audio of any format as one gapless AAC stereo track. Times are microseconds on
 * the clock of yk_sender_now. Functions that return int return 0 or a libav error. */
#pragma once

#include "encoder/sender.h"

struct yk_audio;

int yk_audio_open(struct yk_audio **audio, struct yk_sender *sender);
/* Sets *audio to NULL, which it may be already. */
void yk_audio_close(struct yk_audio **audio);
/* For yk_sender_start. */
const AVCodecParameters *yk_audio_parameters(const struct yk_audio *audio);

/* Sends a frame at its pts. Fills gaps with silence, cuts overlaps, and resamples to follow clock
 * drift. A frame that cannot be converted is dropped. */
int yk_audio_write(struct yk_audio *audio, const AVFrame *frame);
/* Sends silence if the track ends before `until`. */
int yk_audio_fill(struct yk_audio *audio, int64_t until);

/* audio.h - encodes audio of any format as one gapless stereo track. Times are microseconds on
 * the clock of yk_sender_now. Functions that return int return 0 or a libav error. */
#pragma once

#include "encoder/sender.h"

struct yk_audio;

enum yk_audio_coding { YK_AUDIO_AAC, YK_AUDIO_UNCOMPRESSED };

int yk_audio_open(struct yk_audio **audio, enum yk_audio_coding coding, struct yk_sender *sender,
                  enum yk_track track);
/* Sets *audio to NULL, which it may be already. */
void yk_audio_close(struct yk_audio **audio);
/* Passes the packets to `send`, so the sender may be NULL. */
void yk_audio_divert(struct yk_audio *audio, int (*send)(void *context, AVPacket *packet),
                     void *context);
/* For yk_sender_start. */
const AVCodecParameters *yk_audio_parameters(const struct yk_audio *audio);

/* Sends a frame at its pts. Fills gaps with silence, cuts overlaps, and resamples to follow clock
 * drift. A frame that cannot be converted is dropped. */
int yk_audio_write(struct yk_audio *audio, const AVFrame *frame);
/* Sends silence if the track ends before `until`. */
int yk_audio_fill(struct yk_audio *audio, int64_t until);
/* Sends an AAC frame that this module encoded earlier, for a clip that lasts until `end`. The track
 * stays gapless, so the frame moves up to half its length from `pts`, or is dropped. */
int yk_audio_splice(struct yk_audio *audio, struct yk_slice frame, int64_t pts, int64_t end);

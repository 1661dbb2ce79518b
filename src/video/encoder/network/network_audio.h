/* network_audio.h - recognizes audio in MPEG-TS that libavformat leaves unidentified. Its guess must
 * be brief, because it holds back all other tracks meanwhile, and DTS needs a longer one. */
#pragma once

#include <libavformat/avformat.h>
#include <stdbool.h>

/* Call this before each read. Keeps libavformat from guessing the codec of a track whose type may
 * mean DTS, because a few of its frames can pass for MP3. */
void yk_audio_prevent_guess(AVFormatContext *format);
/* Call this for each packet. Turns such a track into an audio track: DTS, or one without a codec,
 * which is then reported instead of being ignored. */
void yk_audio_identify(AVStream *stream, const AVPacket *packet);
/* libavformat does not split the packets of that DTS track into frames. Takes the first frame off
 * `packet`; the caller frees it. NULL if the packet holds a single frame. */
AVPacket *yk_audio_split(const AVStream *stream, AVPacket *packet);

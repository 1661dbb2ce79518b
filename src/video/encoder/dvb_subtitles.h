/* dvb_subtitles.h - carries the DVB subtitles of a source to the sender, which asks for them before
 * each video frame. They are never decoded. Times are microseconds on the clock of yk_sender_now. */
#pragma once

#include "encoder/subtitle_tracks.h"

/* ---- for the source, in any thread */

/* Other content begins at `time`: removes the subtitles that are shown, and sets the tracks. */
void yk_dvb_begin(int64_t time, const struct yk_dvb_tracks *tracks);
/* Adds a packet for the track at that position. */
void yk_dvb_add(int track, int64_t time, const uint8_t *data, size_t size);

/* ---- for the thread that sends video */

/* The source's picture, before it is scaled and padded. Zeroed if the video is copied. */
struct yk_dvb_picture {
    int height;
    double aspect;
};

struct yk_dvb_picture yk_dvb_picture_of(const AVFrame *frame);
void yk_dvb_set_picture(struct yk_dvb_picture picture);

/* Appends the current tracks to a muxer that has its video and audio. Returns 0 or a libav error. */
int yk_dvb_add_streams(AVFormatContext *muxer);
/* Writes what is due before the video packet `frame`. The muxer's time 0 is at `origin`. False if
 * the tracks have changed: call it again with a new muxer. */
bool yk_dvb_write(AVFormatContext *muxer, int64_t origin, const AVPacket *frame);
/* True if the tracks have changed since the last keyframe. Screens follow only at the next one. */
bool yk_dvb_wants_keyframe(void);

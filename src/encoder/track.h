/* track.h - reads the pictures or the sound of a source, and gives frames as the encoder needs
 * them. */
#pragma once

#include <libavutil/frame.h>
#include <libavutil/rational.h>
#include <stdbool.h>

struct yk_track_source {
    const char *format; /* of libavformat; NULL: as the file is */
    const char *url;
    const char *options; /* of that format, NAME=VALUE:NAME=VALUE; "": none */
    const char *filters; /* of libavfilter, which make the frames that are needed */
    bool is_sound;       /* otherwise pictures */
};

struct yk_track;

/* Opens a source, and copies what it has to keep. NULL and an error of libav when it has no such
 * track, or cannot be used. */
struct yk_track *yk_track_open(const struct yk_track_source *source, int *error);

/* Gives the next frame, and its time in microseconds since the beginning. It is the same one until
 * yk_track_release is called. A file begins again after its end. NULL and an error of libav when
 * nothing more can come. */
AVFrame *yk_track_next(struct yk_track *track, int64_t *time, int *error);
void yk_track_release(struct yk_track *track);
/* The unit of a frame's pts. Known after the first frame. */
AVRational yk_track_unit(const struct yk_track *track);

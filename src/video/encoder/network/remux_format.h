/* remux_format.h - describes a track of a network source. Queued packets outlive their connection,
 * so each one refers to its format through opaque_ref. */
#pragma once

#include <assert.h>
#include <libavformat/avformat.h>
#include <stdbool.h>

struct yk_track_format {
    AVFormatContext *owner;
    AVStream *stream; /* its time base is a microsecond */
    uint64_t serial;  /* higher in newer formats */
    bool can_copy;
    AVBufferRef *audio; /* of a video track: the audio format that it starts with, or NULL */
};

/* Returns a reference to a struct yk_track_format; NULL when out of memory. For one thread only. */
AVBufferRef *yk_track_format_new(const AVStream *stream);

static inline struct yk_track_format *yk_track_format_of(const AVBufferRef *reference)
{
    assert(reference != NULL);
    return (struct yk_track_format *)reference->data;
}

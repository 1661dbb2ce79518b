/* reader.h - decodes one track of a file. Video and audio each have a reader with its own demuxer,
 * so no packets are queued, however the tracks are interleaved. Times are microseconds from the
 * start of the file. */
#pragma once

#include "encoder/decoder.h"
#include "encoder/file/container.h"

/* Must not be moved while it is open. */
struct yk_reader {
    struct yk_container container;
    const AVStream *video, *audio; /* the main tracks; NULL if missing */
    const AVStream *stream;        /* the one that is decoded */
    int64_t end;                   /* of the frames read so far */

    struct yk_encoder_decoder *decoder;
    AVPacket *packet;
    int64_t start;        /* the file's first timestamp */
    unsigned orientation; /* EXIF */
    int errors;           /* since the last frame */
    bool has_packets, has_frames, is_draining;
    struct {
        int64_t shift;     /* added to timestamps to remove the jumps so far */
        int64_t video_dts; /* of the last video packet */
        int64_t end;       /* of all packets so far */
    } splice;
};

/* See yk_container_open. AVERROR_STREAM_NOT_FOUND if there is no track of that type. A reader for
 * AVMEDIA_TYPE_SUBTITLE decodes nothing; use yk_reader_read_packet. */
int yk_reader_open(struct yk_reader *reader, int fd, const char *name, enum AVMediaType type);
/* Accepts a reader that is zeroed or closed. */
void yk_reader_close(struct yk_reader *reader);
/* Reads the next frame, skipping damaged packets. Returns 0, AVERROR_EOF, another error that ends
 * the track, or AVERROR(EAGAIN) after many packets without a frame. */
int yk_reader_read(struct yk_reader *reader, AVFrame *frame);
/* The next packet of any track, valid until the next call. Its pts and duration are in this file's
 * times. NULL at the end, or after an error. */
const AVPacket *yk_reader_read_packet(struct yk_reader *reader);

/* copy.h - writes and reads the prepared copy of a video (ADR 87): a summary, then frames, audio and
 * captions as checksummed records. The reader trusts nothing in it, and decodes nothing. Times are
 * microseconds from the start of the video. */
#pragma once

#include <libavcodec/packet.h>
#include <libavutil/frame.h>
#include <sys/stat.h>

#include "encoder/cues.h"
#include "encoder/video_format.h"

/* Stands for one version of a file, with the settings and the release that it is prepared for. */
struct yk_copy_key {
    char name[33]; /* of the copy in the cache folder */
};

enum yk_copy_record_type {
    YK_RECORD_SUMMARY = 1,
    YK_RECORD_KEYFRAME,
    YK_RECORD_FRAME,
    YK_RECORD_AUDIO,    /* AAC; precedes the frame of the same time */
    YK_RECORD_CAPTIONS, /* entries of ATSC A/53; the same */
    YK_RECORD_PICTURE   /* the last frame, not encoded, to be shown until the next clip is ready */
};

struct yk_copy_record {
    enum yk_copy_record_type type;
    int64_t time;
    struct yk_video_format format;
};

struct yk_copy_summary {
    int64_t end, bytes;
    int32_t has_audio;     /* in the original; a copy has at least silence */
    int32_t has_subtitles; /* tracks, which are read from the original */
};

struct yk_copy_key yk_copy_key_of(const struct stat *info,
                                  const struct yk_encoder_settings *settings);

/* Set the first two members, and zero the rest. Functions return 0 or a libav error. */
struct yk_copy_writer {
    int fd;
    struct yk_copy_key key;
    int64_t bytes; /* of the records after the summary */
};

int yk_copy_write(struct yk_copy_writer *writer, struct yk_copy_record record, const void *data,
                  size_t size);
/* Writes `last` as the picture, and then the summary, whose `bytes` it sets. */
int yk_copy_finish(struct yk_copy_writer *writer, const AVFrame *last, struct yk_copy_record record,
                   struct yk_copy_summary summary);

struct yk_copy {
    struct yk_copy_summary summary;
    struct yk_copy_record record; /* of the frame or picture that was read last */
    AVPacket *packet;             /* its data; empty once it was taken */
    struct yk_cues audio, captions;
    /* private */
    int fd;
    struct yk_copy_key key;
    int64_t offset;
};

/* Takes over `fd`, and reads up to the first frame. NULL if the copy is not usable. */
struct yk_copy *yk_copy_open(int fd, const struct yk_copy_key *key);
/* Sets *copy to NULL, which it may be already. */
void yk_copy_close(struct yk_copy **copy);
/* Reads up to the next frame, unless the picture was reached. False if the copy is damaged. */
bool yk_copy_advance(struct yk_copy *copy);
/* Moves the picture to `frame`. False if it was taken before. */
bool yk_copy_next_picture(struct yk_copy *copy, AVFrame *frame);

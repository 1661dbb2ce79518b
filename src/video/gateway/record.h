/* record.h - what a child sends to the service, and the service to the page. A record is three
 * big-endian numbers of 32 bits (type, value, size), followed by `size` bytes.
 *
 * Video and audio are separate fragmented MP4 streams on one timeline. The page gets them in
 * sequences: the video's header, the audio's header, and fragments that start with a keyframe.
 * The bytes of its records are sealed; see ticket.h. */
#pragma once

#include "core/wire/types.h"

#define YK_RECORD_FORMAT 2 /* a page that was written for another one reloads itself */
#define YK_RECORD_HEADER_SIZE 12
#define YK_RECORD_INTRA_REFRESH (1U << 16)
#define YK_RECORD_MAX ((size_t)4 << 20) /* bytes after the header */

enum yk_gateway_record_type {
    /* The value is the H.264 profile from a child, and the sequence's number to the page. */
    YK_RECORD_VIDEO_HEADER = 'V',
    /* Replaces the video's header within a sequence, before a keyframe. The timeline and the audio
     * go on. The value is the H.264 profile, which the page ignores. */
    YK_RECORD_NEXT_HEADER = 'H',
    YK_RECORD_AUDIO_HEADER = 'A', /* empty: there is no audio from now on */
    /* One frame each. The value is its presentation time in milliseconds. */
    YK_RECORD_KEYFRAME = 'K',
    YK_RECORD_VIDEO = 'v',
    YK_RECORD_AUDIO = 'a',
    /* Only from a child. The value has the enum yk_codec of the video in its lowest byte, and that
     * of the audio in the next. It may also have YK_RECORD_INTRA_REFRESH. */
    YK_RECORD_FACTS = 'F',
    /* Only to the page: texts and settings as JSON. The value is YK_RECORD_FORMAT. */
    YK_RECORD_DISPLAY = 'D',
};

struct yk_record {
    enum yk_gateway_record_type type;
    uint32_t value;
    struct yk_slice bytes;
};

/* A growing buffer; zeroed: empty. Its user limits the size. */
struct yk_bytes {
    uint8_t *data;
    size_t size, capacity;
};

/* Returns `memory`, and exits if that is NULL. */
void *yk_gateway_need(void *memory) __attribute__((returns_nonnull));

/* Returns room for `size` bytes after the content. */
uint8_t *yk_bytes_reserve(struct yk_bytes *buffer, size_t size);
void yk_bytes_add(struct yk_bytes *buffer, struct yk_slice bytes);
void yk_bytes_free(struct yk_bytes *buffer);

static inline struct yk_slice yk_bytes_slice(const struct yk_bytes *buffer)
{
    return (struct yk_slice){buffer->data, buffer->size};
}

void yk_record_write(struct yk_bytes *out, struct yk_record record);
/* Removes the first record from `rest`. False if it is not complete yet. */
bool yk_record_read(struct yk_record *record, struct yk_slice *rest);

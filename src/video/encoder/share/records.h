/* records.h - splits a presenter's bytes into records, and enforces their limits
 * (docs/api/presentation-records.md#records). Does no I/O. Times are microseconds. */
#pragma once

#include <stddef.h>
#include <sys/queue.h>

#include "core/wire/types.h"
#include "media/presenting.h"

#define YK_SHARE_HEADER_SIZE 20
#define YK_SHARE_PAYLOAD_MAX ((size_t)2 * 1024 * 1024)
#define YK_SHARE_TIME_MAX (INT64_C(1) << 53)

enum yk_share_type { YK_SHARE_H264 = 1, YK_SHARE_VP8, YK_SHARE_PCM };
/* As numbered by ITU-T H.273, except for the first. */
enum yk_share_matrix { YK_SHARE_OWN_MATRIX = 0, YK_SHARE_BT709 = 1, YK_SHARE_BT601 = 6 };

struct yk_share_record {
    STAILQ_ENTRY(yk_share_record) link; /* for its owner */
    enum yk_share_type type;
    enum yk_share_matrix matrix; /* of video */
    int channels, rate, samples; /* of sound */
    int64_t time;                /* on the presenter's clock */
    size_t size;
    uint8_t payload[];
};

/* All zeros is the initial state. */
struct yk_share_reader {
    uint8_t header[YK_SHARE_HEADER_SIZE];
    struct yk_share_record *record; /* NULL while the header is read */
    size_t filled;                  /* of the header, or else of the payload */
    /* When each would have finished arriving at its highest permitted rate. */
    int64_t bytes_until, frames_until, sound_until;
};

/* Consumes `bytes` up to the end of a record. `*record` is then the caller's to free, and otherwise
 * NULL. Any result but YK_PRESENTING_OK ends the stream. */
enum yk_presenting_event yk_share_read(struct yk_share_reader *reader, struct yk_slice *bytes,
                                       int64_t now, struct yk_share_record **record);
void yk_share_reader_fini(struct yk_share_reader *reader);

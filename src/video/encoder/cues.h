/* cues.h - subtitle data that waits for its time, in microseconds. Not thread-safe. */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct yk_cue {
    struct yk_cue *next;
    int track;
    int64_t time, duration; /* duration 0: unknown */
    size_t size;
    uint8_t data[]; /* followed by the zeros that libav's decoders need */
};

/* Starts zeroed. Sorted by time; equal times keep their order. */
struct yk_cues {
    struct yk_cue *first;
    size_t bytes;
};

/* Copies `data`. Drops it if many megabytes are waiting, which only a damaged input causes. */
void yk_cues_add(struct yk_cues *cues, int track, int64_t time, int64_t duration, const void *data,
                 size_t size);
/* Removes the first cue unless it is later than `time`. The caller frees it. NULL: none is due. */
struct yk_cue *yk_cues_next(struct yk_cues *cues, int64_t time);
void yk_cues_clear(struct yk_cues *cues);

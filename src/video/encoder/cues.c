#include "encoder/cues.h"

#include <libavcodec/defs.h>
#include <stdlib.h>
#include <string.h>

#define BYTES_MAX ((size_t)8 << 20)
#define CUE_OVERHEAD 1024 /* bytes; also limits the number of tiny cues */

void yk_cues_add(struct yk_cues *cues, int track, int64_t time, int64_t duration, const void *data,
                 size_t size)
{
    struct yk_cue **place = &cues->first, *cue;

    if (size == 0 || size > BYTES_MAX || cues->bytes > BYTES_MAX - size ||
        (cue = calloc(1, sizeof *cue + size + AV_INPUT_BUFFER_PADDING_SIZE)) == NULL) {
        return;
    }
    while (*place != NULL && (*place)->time <= time) {
        place = &(*place)->next;
    }
    *cue = (struct yk_cue){*place, track, time, duration, size};
    memcpy(cue->data, data, size);
    *place = cue;
    cues->bytes += size + CUE_OVERHEAD;
}

struct yk_cue *yk_cues_next(struct yk_cues *cues, int64_t time)
{
    struct yk_cue *cue = cues->first;

    if (cue == NULL || cue->time > time) {
        return NULL;
    }
    cues->first = cue->next;
    cues->bytes -= cue->size + CUE_OVERHEAD;
    return cue;
}

void yk_cues_clear(struct yk_cues *cues)
{
    while (cues->first != NULL) {
        free(yk_cues_next(cues, INT64_MAX));
    }
}

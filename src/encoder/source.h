/* source.h - opens what "driver.source" names: "test", "desktop", "capture:DEVICE" or
 * "file:PATH". */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"
#include "encoder/track.h"
#include "media/source_kind.h"

struct yk_source {
    const char *name;
    const struct yk_source_kind *kind;
    const char *path;                  /* of its device or file; NULL: none */
    struct yk_track *pictures, *sound; /* sound NULL: none, as of every device */
};

/* Finds out what kind of source it is; opens nothing. `name` is kept. False when it is unknown. */
bool yk_source_init(struct yk_source *source, const char *name);
/* Opens it. Pictures will have that size and rate. False and `why` when it cannot be used. */
bool yk_source_open(struct yk_source *source, int width, int height, int frame_rate,
                    struct yk_refusal *why);
/* Fills `why` from an error of libav; always returns false. */
bool yk_source_refuse(const struct yk_source *source, int error, struct yk_refusal *why);

/* geometry.h - which part of the video a screen shows, and mpv's filters for it (ADR 56). Does no
 * I/O.
 *
 * The video is stretched over the whole wall, including the gaps between its screens. A tile is
 * therefore the same fraction of the video for every resolution, aspect ratio and rotation. Video
 * that keeps its shape is first padded to the shape of the wall (ADR 70). */
#pragma once

#include "core/wire/tile.h"

#define YK_GEOMETRY_FILTERS_MAX 1024

/* From start/whole to end/whole of the video's width or height. */
struct yk_span {
    uint32_t start, end, whole;
};

struct yk_crop {
    struct yk_span x, y;
};

struct yk_geometry {
    struct yk_tile tile; /* zeroed: the whole video */
    struct yk_bezel bezel;
    bool keeps_shape;   /* unless the video is 16:9, or close to the wall's shape */
    double aspect;      /* width of the video output, in its heights */
    uint16_t rotate;    /* of the video on that output, in degrees clockwise */
    uint16_t transpose; /* how much of `rotate` the filters have to do: 0, 90, 180 or 270 */
};

/* `tile` must be valid. */
struct yk_crop yk_geometry_crop(struct yk_tile tile, struct yk_bezel bezel);
/* Writes a value for mpv's option "vf"; "" if no filter is needed. */
void yk_geometry_filters(char out[YK_GEOMETRY_FILTERS_MAX], const struct yk_geometry *geometry);

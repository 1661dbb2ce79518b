/* tile.h - a screen's place in a video wall (docs/spec/extensions.md#video-walls). */
#pragma once

#include "core/wire/types.h"

#define YK_WALL_SIDE_MAX 16
#define YK_BEZEL_MAX 250 /* per mille */

/* `row` and `column` count from 1. A zeroed tile is the whole picture. */
struct yk_tile {
    uint8_t rows, columns, row, column;
};

/* The gap between two neighbouring pictures, per mille of one screen's picture width and height, as
 * the viewer sees them. */
struct yk_bezel {
    uint8_t width, height;
};

/* A pairing version, with a hash in place of its author. */
struct yk_version_tag {
    uint64_t n;
    uint32_t author;
};

static inline bool yk_tile_is_set(struct yk_tile tile)
{
    return tile.rows != 0;
}

/* True for a place within a wall of at least two screens. */
bool yk_tile_is_valid(struct yk_tile tile);
bool yk_tile_equal(struct yk_tile a, struct yk_tile b);
/* The tile with this index, counted from 0 in reading order. */
struct yk_tile yk_tile_at(unsigned rows, unsigned columns, unsigned index);

struct yk_version_tag yk_version_tag(const struct yk_version *version);
bool yk_version_tag_names(struct yk_version_tag tag, const struct yk_version *version);

/* Reads ROWSxCOLUMNS as people type it: "2x3", "2X3" or "2×3". False unless it is a valid wall. */
YK_MUST_USE bool yk_wall_parse(struct yk_slice text, unsigned *rows, unsigned *columns);

/* The values of the settings `tile` ("2x2:1,2@17.89abcdef") and `bezel` ("12,20"). */
YK_MUST_USE bool yk_tile_parse(struct yk_slice text, struct yk_tile *tile,
                               struct yk_version_tag *tag);
void yk_tile_format(char *out, size_t capacity, struct yk_tile tile, struct yk_version_tag tag);
YK_MUST_USE bool yk_bezel_parse(struct yk_slice text, struct yk_bezel *bezel);

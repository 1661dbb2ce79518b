#include "core/wire/tile.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "core/wire/scanner.h"

#define HASH_DIGITS 8

bool yk_tile_is_valid(struct yk_tile tile)
{
    return tile.row >= 1 && tile.row <= tile.rows && tile.rows <= YK_WALL_SIDE_MAX &&
           tile.column >= 1 && tile.column <= tile.columns && tile.columns <= YK_WALL_SIDE_MAX &&
           tile.rows * tile.columns > 1;
}

bool yk_tile_equal(struct yk_tile a, struct yk_tile b)
{
    return memcmp(&a, &b, sizeof a) == 0;
}

struct yk_tile yk_tile_at(unsigned rows, unsigned columns, unsigned index)
{
    assert(index < rows * columns);
    return (struct yk_tile){(uint8_t)rows, (uint8_t)columns, (uint8_t)(index / columns + 1),
                            (uint8_t)(index % columns + 1)};
}

struct yk_version_tag yk_version_tag(const struct yk_version *version)
{
    uint32_t hash = UINT32_C(0x811c9dc5); /* FNV-1a */

    for (size_t i = 0; i < version->author.size; i++) {
        hash = (hash ^ (uint8_t)version->author.text[i]) * UINT32_C(0x01000193);
    }
    return (struct yk_version_tag){version->n, hash};
}

bool yk_version_tag_names(struct yk_version_tag tag, const struct yk_version *version)
{
    return tag.n == version->n && tag.author == yk_version_tag(version).author;
}

bool yk_wall_parse(struct yk_slice text, unsigned *rows, unsigned *columns)
{
    struct yk_tile first = {.row = 1, .column = 1};
    bool is_read =
        yk_scan_byte(&text, UINT8_MAX, &first.rows) &&
        (yk_scan_word(&text, "x") || yk_scan_word(&text, "X") || yk_scan_word(&text, "×")) &&
        yk_scan_byte(&text, UINT8_MAX, &first.columns) && text.size == 0;

    *rows = first.rows;
    *columns = first.columns;
    return is_read && yk_tile_is_valid(first);
}

static bool scan_pair(struct yk_slice *text, uint8_t *first, const char *separator, uint8_t *second)
{
    return yk_scan_byte(text, UINT8_MAX, first) && yk_scan_word(text, separator) &&
           yk_scan_byte(text, UINT8_MAX, second);
}

static bool parse_hash(struct yk_slice text, uint32_t *hash)
{
    static const char digits[] = "0123456789abcdef";

    *hash = 0;
    for (size_t i = 0; i < text.size; i++) {
        const char *digit = memchr(digits, text.data[i], sizeof digits - 1);

        if (digit == NULL) {
            return false;
        }
        *hash = *hash << 4 | (uint32_t)(digit - digits);
    }
    return text.size == HASH_DIGITS;
}

bool yk_tile_parse(struct yk_slice text, struct yk_tile *tile, struct yk_version_tag *tag)
{
    return scan_pair(&text, &tile->rows, "x", &tile->columns) && yk_scan_word(&text, ":") &&
           scan_pair(&text, &tile->row, ",", &tile->column) && yk_scan_word(&text, "@") &&
           yk_scan_number(&text, YK_INT_MAX, &tag->n) && yk_scan_word(&text, ".") &&
           parse_hash(text, &tag->author) && yk_tile_is_valid(*tile);
}

void yk_tile_format(char *out, size_t capacity, struct yk_tile tile, struct yk_version_tag tag)
{
    snprintf(out, capacity, "%dx%d:%d,%d@%" PRIu64 ".%0*" PRIx32, tile.rows, tile.columns, tile.row,
             tile.column, tag.n, HASH_DIGITS, tag.author);
}

bool yk_bezel_parse(struct yk_slice text, struct yk_bezel *bezel)
{
    return scan_pair(&text, &bezel->width, ",", &bezel->height) && text.size == 0 &&
           bezel->width <= YK_BEZEL_MAX && bezel->height <= YK_BEZEL_MAX;
}

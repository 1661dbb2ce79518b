#include "screen/geometry.h"

#include <assert.h>
#include <stdio.h>

#define SCREEN 1000 /* one screen's picture, in the unit of a bezel */
#define ASPECT_UNIT 10000
#define SPAN_TEXT_MAX 128
#define PADDING_TEXT_MAX 640
#define WIDE (16.0 / 9)
#define SHAPE_TOLERANCE 1.02
#define PADDED_PIXELS_MAX 16000000 /* a poster on a long wall is scaled down first */

static struct yk_span span_of(unsigned count, unsigned position, unsigned gap)
{
    uint32_t start = (position - 1) * (SCREEN + gap);

    return (struct yk_span){start, start + SCREEN, count * SCREEN + (count - 1) * gap};
}

struct yk_crop yk_geometry_crop(struct yk_tile tile, struct yk_bezel bezel)
{
    assert(yk_tile_is_set(tile) && yk_tile_is_valid(tile));
    return (struct yk_crop){span_of(tile.columns, tile.column, bezel.width),
                            span_of(tile.rows, tile.row, bezel.height)};
}

/* Expressions, so that the filter follows a change of resolution. Edges are rounded, not sizes, so
 * that neighbours share no pixel and skip none. */
static void write_span(char out[SPAN_TEXT_MAX], char position, char size, struct yk_span span)
{
    snprintf(out, SPAN_TEXT_MAX,
             "%c=round(i%c*%u/%u):%c='max(1,round(i%c*%u/%u)-round(i%c*%u/%u))'", position, size,
             span.start, span.whole, size, size, span.end, span.whole, size, span.start,
             span.whole);
}

/* Expressions, because the items of a folder differ in shape. Content may be made for the wall with
 * or without its gaps. The encoder's pixels are square. */
static void write_padding(char out[PADDING_TEXT_MAX], struct yk_tile tile, struct yk_crop crop,
                          double screen)
{
    double wall = screen * crop.x.whole / crop.y.whole, bare = screen * tile.columns / tile.rows;
    char fills[SPAN_TEXT_MAX];

    snprintf(fills, sizeof fills, "between(a,%.4g,%.4g)+between(a,%.4g,%.4g)",
             (wall < bare ? wall : bare) / SHAPE_TOLERANCE,
             (wall < bare ? bare : wall) * SHAPE_TOLERANCE, WIDE / SHAPE_TOLERANCE,
             WIDE * SHAPE_TOLERANCE);
    snprintf(out, PADDING_TEXT_MAX,
             "scale=w='if(%s,iw,2*ceil(iw/2*min(1,sqrt(%d/(iw*ih*max(a/%g,%g/a))))))':h=-2,"
             "pad=w='if(%s,iw,max(iw,ih*%g))':h='if(%s,ih,max(ih,iw/%g))':x=-1:y=-1,",
             fills, PADDED_PIXELS_MAX, wall, wall, fills, wall, fills, wall);
}

static int write_tile(char out[YK_GEOMETRY_FILTERS_MAX], const struct yk_geometry *geometry)
{
    struct yk_crop crop = yk_geometry_crop(geometry->tile, geometry->bezel);
    double aspect = geometry->rotate % 180 == 90 ? 1 / geometry->aspect : geometry->aspect;
    char x[SPAN_TEXT_MAX], y[SPAN_TEXT_MAX], padding[PADDING_TEXT_MAX] = "";

    if (geometry->keeps_shape) {
        write_padding(padding, geometry->tile, crop, aspect);
    }
    write_span(x, 'x', 'w', crop.x);
    write_span(y, 'y', 'h', crop.y);
    return snprintf(out, YK_GEOMETRY_FILTERS_MAX,
                    "lavfi=[%scrop=%s:%s:exact=1,setdar=%u/%u:max=%u]", padding, x, y,
                    (unsigned)(aspect * ASPECT_UNIT + 0.5), ASPECT_UNIT, ASPECT_UNIT);
}

void yk_geometry_filters(char out[YK_GEOMETRY_FILTERS_MAX], const struct yk_geometry *geometry)
{
    static const char *const turns[] = {"", "lavfi=[transpose=clock]", "lavfi=[hflip,vflip]",
                                        "lavfi=[transpose=cclock]"};
    int used = yk_tile_is_set(geometry->tile) ? write_tile(out, geometry) : 0;

    assert(geometry->transpose < 360 && geometry->transpose % 90 == 0);
    assert(used >= 0 && used < YK_GEOMETRY_FILTERS_MAX);
    snprintf(out + used, YK_GEOMETRY_FILTERS_MAX - (size_t)used, "%s%s",
             used > 0 && geometry->transpose != 0 ? "," : "", turns[geometry->transpose / 90]);
}

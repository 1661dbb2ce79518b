#include <string.h>

#include "lib/suite.h"
#include "screen/geometry.h"

#define WIDE (16.0 / 9)

static const char *filters_of(struct yk_geometry geometry)
{
    static char out[YK_GEOMETRY_FILTERS_MAX];

    yk_geometry_filters(out, &geometry);
    return out;
}

static void expect_span(struct yk_span span, uint32_t start, uint32_t end, uint32_t whole)
{
    ck_assert_uint_eq(span.start, start);
    ck_assert_uint_eq(span.end, end);
    ck_assert_uint_eq(span.whole, whole);
}

START_TEST(a_bezel_hides_a_strip_between_neighbours_only)
{
    struct yk_crop crop =
        yk_geometry_crop((struct yk_tile){.rows = 2, .columns = 3, .row = 2, .column = 2},
                         (struct yk_bezel){.width = 12, .height = 20});

    expect_span(crop.x, 1012, 2012, 3024);
    expect_span(crop.y, 1020, 2020, 2020);
    crop = yk_geometry_crop(yk_tile_at(1, 3, 0), (struct yk_bezel){.width = 12, .height = 20});
    expect_span(crop.x, 0, 1000, 3024);
    expect_span(crop.y, 0, 1000, 1000);
}
END_TEST

static void expect_cover(unsigned rows, unsigned columns, struct yk_bezel bezel)
{
    for (unsigned i = 0; i < rows * columns; i++) {
        struct yk_tile tile = yk_tile_at(rows, columns, i);
        struct yk_crop crop = yk_geometry_crop(tile, bezel);

        ck_assert((crop.x.start == 0) == (tile.column == 1) &&
                  (crop.x.end == crop.x.whole) == (tile.column == columns));
        ck_assert((crop.y.start == 0) == (tile.row == 1) &&
                  (crop.y.end == crop.y.whole) == (tile.row == rows));
        if (tile.column > 1) {
            struct yk_span left = yk_geometry_crop(yk_tile_at(rows, columns, i - 1), bezel).x;

            ck_assert(crop.x.start == left.end + bezel.width && crop.x.whole == left.whole);
        }
        if (tile.row > 1) {
            struct yk_span above =
                yk_geometry_crop(yk_tile_at(rows, columns, i - columns), bezel).y;

            ck_assert(crop.y.start == above.end + bezel.height && crop.y.whole == above.whole);
        }
    }
}

START_TEST(the_tiles_and_gaps_of_every_layout_cover_the_video)
{
    for (unsigned rows = 1; rows <= YK_WALL_SIDE_MAX; rows++) {
        for (unsigned columns = rows == 1 ? 2 : 1; columns <= YK_WALL_SIDE_MAX; columns++) {
            expect_cover(rows, columns,
                         (struct yk_bezel){.width = rows % 2 * YK_BEZEL_MAX, .height = 7});
        }
    }
}
END_TEST

START_TEST(a_whole_picture_needs_filters_only_to_be_turned)
{
    ck_assert_str_eq(
        filters_of((struct yk_geometry){.bezel = {9, 9}, .aspect = WIDE, .rotate = 90}), "");
    ck_assert_str_eq(
        filters_of((struct yk_geometry){.aspect = WIDE, .rotate = 180, .transpose = 180}),
        "lavfi=[hflip,vflip]");
}
END_TEST

START_TEST(rotation_changes_the_shape_of_a_tile_but_not_its_content)
{
    const char *crop =
        "lavfi=[crop=x=round(iw*1012/2012):w='max(1,round(iw*2012/2012)-round(iw*1012/2012))':"
        "y=round(ih*0/2020):h='max(1,round(ih*1000/2020)-round(ih*0/2020))':exact=1,";
    const struct {
        uint16_t rotate, transpose;
        const char *rest;
    } cases[] = {{0, 0, "setdar=17778/10000:max=10000]"},
                 {180, 0, "setdar=17778/10000:max=10000]"},
                 {90, 0, "setdar=5625/10000:max=10000]"},
                 {270, 270, "setdar=5625/10000:max=10000],lavfi=[transpose=cclock]"},
                 {180, 90, "setdar=17778/10000:max=10000],lavfi=[transpose=clock]"}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const char *filters = filters_of((struct yk_geometry){.tile = yk_tile_at(2, 2, 1),
                                                              .bezel = {.width = 12, .height = 20},
                                                              .aspect = WIDE,
                                                              .rotate = cases[i].rotate,
                                                              .transpose = cases[i].transpose});

        ck_assert_mem_eq(filters, crop, strlen(crop));
        ck_assert_str_eq(filters + strlen(crop), cases[i].rest);
    }
}
END_TEST

START_TEST(video_that_keeps_its_shape_is_padded_to_the_wall_as_the_viewer_sees_it)
{
    struct yk_geometry geometry = {
        .tile = yk_tile_at(1, 2, 0), .bezel = {.width = 200}, .keeps_shape = true, .aspect = WIDE};

    ck_assert_ptr_nonnull(
        strstr(filters_of(geometry),
               "pad=w='if(between(a,3.486,3.989)+between(a,1.743,1.813),iw,max(iw,ih*3.91111))'"));
    geometry.rotate = 90;
    ck_assert_ptr_nonnull(strstr(filters_of(geometry), "max(iw,ih*1.2375)"));
}
END_TEST

START_TEST(the_longest_filters_fit)
{
    const char *filters = filters_of((struct yk_geometry){.tile = yk_tile_at(16, 16, 255),
                                                          .bezel = {YK_BEZEL_MAX, YK_BEZEL_MAX},
                                                          .keeps_shape = true,
                                                          .aspect = 32768,
                                                          .transpose = 270});

    ck_assert_ptr_nonnull(strstr(filters, "cclock]"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_bezel_hides_a_strip_between_neighbours_only,
        the_tiles_and_gaps_of_every_layout_cover_the_video,
        a_whole_picture_needs_filters_only_to_be_turned,
        rotation_changes_the_shape_of_a_tile_but_not_its_content,
        video_that_keeps_its_shape_is_padded_to_the_wall_as_the_viewer_sees_it,
        the_longest_filters_fit,
        NULL};

    return suite_main("screen geometry", tests);
}

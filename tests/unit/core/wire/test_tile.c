/* Tiles, bezels and layouts (docs/spec/extensions.md#video-walls). */
#include "core/wire/settings.h"

#include "lib/suite.h"

static bool parses(enum yk_setting key, const char *text)
{
    struct yk_settings settings = {0};

    return yk_setting_parse(&settings, key, yk_slice_of(text));
}

START_TEST(layouts_are_rows_by_columns)
{
    static const char *const valid[] = {"2x3", "2X3", "2×3"};
    static const char *const invalid[] = {
        "",     "2",    "2x",  "x3",   "1x1",  "0x3",  "3x0",   "17x1",
        "1x17", "2x3x", "2*3", "-2x3", "02x3", "2x 3", "258x2", "2x99999999999999999999999"};
    unsigned rows, columns;

    for (size_t i = 0; i < sizeof valid / sizeof *valid; i++) {
        ck_assert(yk_wall_parse(yk_slice_of(valid[i]), &rows, &columns));
        ck_assert(rows == 2 && columns == 3);
    }
    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        ck_assert_msg(!yk_wall_parse(yk_slice_of(invalid[i]), &rows, &columns), "%s", invalid[i]);
    }
    ck_assert(yk_wall_parse(yk_slice_of("16x16"), &rows, &columns));
}
END_TEST

START_TEST(tiles_are_in_reading_order)
{
    ck_assert(yk_tile_equal(yk_tile_at(2, 3, 2), (struct yk_tile){2, 3, 1, 3}));
    ck_assert(yk_tile_equal(yk_tile_at(2, 3, 3), (struct yk_tile){2, 3, 2, 1}));
    ck_assert(!yk_tile_equal(yk_tile_at(2, 3, 0), yk_tile_at(3, 2, 0)));
}
END_TEST

START_TEST(a_tile_belongs_to_one_version)
{
    struct yk_version version = {17, {1, "a"}}, later = {18, {1, "a"}}, rival = {17, {1, "b"}};
    struct yk_settings settings = {0};
    char text[YK_SETTING_TEXT_MAX];

    ck_assert(!yk_tile_is_set(yk_settings_tile(&settings, &version)));
    yk_settings_set_tile(&settings, yk_tile_at(2, 2, 1), &version);
    /* e40c292c is the published FNV-1a value of "a". */
    ck_assert_str_eq(yk_setting_format(&settings, YK_SETTING_TILE, text), "2x2:1,2@17.e40c292c");
    ck_assert(yk_tile_equal(yk_settings_tile(&settings, &version), yk_tile_at(2, 2, 1)));
    ck_assert(!yk_tile_is_set(yk_settings_tile(&settings, &later)));
    ck_assert(!yk_tile_is_set(yk_settings_tile(&settings, &rival)));
    ck_assert(yk_setting_parse(&settings, YK_SETTING_TILE, yk_slice_of("")));
    ck_assert(!yk_tile_is_set(yk_settings_tile(&settings, &version)));
}
END_TEST

START_TEST(invalid_tiles_and_bezels_are_refused)
{
    static const char *const tiles[] = {
        "2x2",
        "2:1,1@1.00000000",
        "2x2:1@1.00000000",
        "2x2:1,1",
        "2x2:1,1@.00000000",
        "2x2:1,1@1",
        "2x2:1,1@1.0000000",
        "2x2:1,1@1.000000000",
        "2x2:1,1@1.0000000A",
        "2x2:1,1@9223372036854775808.00000000",
        "2x2:0,1@1.00000000",
        "2x2:3,1@1.00000000",
        "2x2:1,0@1.00000000",
        "2x2:1,3@1.00000000",
        "1x1:1,1@1.00000000",
    };
    static const char *const bezels[] = {"12", "12,", ",20", "251,0", "0,251", "1,2,3", "1.5,2"};

    for (size_t i = 0; i < sizeof tiles / sizeof *tiles; i++) {
        ck_assert_msg(!parses(YK_SETTING_TILE, tiles[i]), "%s", tiles[i]);
    }
    for (size_t i = 0; i < sizeof bezels / sizeof *bezels; i++) {
        ck_assert_msg(!parses(YK_SETTING_BEZEL, bezels[i]), "%s", bezels[i]);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        layouts_are_rows_by_columns,
        tiles_are_in_reading_order,
        a_tile_belongs_to_one_version,
        invalid_tiles_and_bezels_are_refused,
        NULL,
    };

    return suite_main("tile", tests);
}

/* Video modes, and the trait `tv` (docs/spec/extensions.md#the-tv). */
#include "core/wire/tv.h"

#include "core/wire/setting_words.h"
#include "lib/suite.h"

#define X_25 "xxxxxxxxxxxxxxxxxxxxxxxxx"

/* Reads a value of `tv`, and returns the object in which it is written again. */
static const char *rewritten(const char *value)
{
    static char out[YK_FRAME_MAX];
    struct yk_json json;
    struct yk_json_writer writer;
    struct yk_tv tv = {0};

    ck_assert(yk_json_index_canonical(&json, yk_slice_of(value)));
    yk_tv_read(&json, 0, &tv);
    yk_json_writer_init(&writer, (uint8_t *)out, sizeof out - 1);
    yk_json_open(&writer, '{');
    yk_tv_write(&writer, &tv);
    yk_json_close(&writer, '}');
    out[writer.size] = '\0';
    return out;
}

START_TEST(only_a_whole_mode_or_auto_can_be_set)
{
    static const char *const invalid[] = {
        "1920x1080",   "1920x1080@",    "1920x1080@59.94", "1920x1080@60 ", "0x1080@60",
        "1920x1080@0", "16385x1080@60", "1920x1080p@60",   "01920x1080@60", "1920x1080i@1000",
        "1080p50",     "67456x1080@60", "1920x0@60",       "1920x16385@60", "1920x@60"};
    struct yk_settings settings = {0};

    ck_assert(yk_setting_parse_typed(&settings, YK_SETTING_MODE, "1920x1080i@50"));
    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        ck_assert_msg(!yk_setting_parse_typed(&settings, YK_SETTING_MODE, invalid[i]), "%s",
                      invalid[i]);
    }
    ck_assert_str_eq(YK_MODE_TEXT(settings.mode), "1920x1080i@50");
    ck_assert(yk_setting_parse_typed(&settings, YK_SETTING_MODE, "Auto"));
    ck_assert(settings.has_value == 0 && !yk_mode_is_set(settings.mode));
}
END_TEST

START_TEST(what_is_not_valid_is_skipped_and_the_rest_counts)
{
    static const char *const cases[][2] = {
        {"{\"mode\":\"1x2@3\",\"modes\":[[1,2,3],[1,2,7],[4,5,6]],\"name\":\"\\\"<b>\",\"port\":"
         "\"A\"}",
         "{\"tv\":{\"mode\":\"1x2@3\",\"modes\":[[1,2,3,7],[4,5,6]],\"name\":\"\\\"<b>\",\"port\":"
         "\"A\"}}"},
        {"{\"name\":\"\\u001b[2J\\n456789012345\",\"port\":\"A\"}",
         "{\"tv\":{\"name\":\"?[2J?45678901\",\"port\":\"A\"}}"},
        {"{\"mode\":7,\"modes\":[1,[],[1,2],[0,1,1],[1,1,-1],[[1],1,1],{\"a\":1},[8,9,0,1]],"
         "\"name\":[],\"port\":\"A\"}",
         "{\"tv\":{\"modes\":[[8,9,1]],\"port\":\"A\"}}"},
        {"{\"modes\":[[1,2,3],[1,4,3]],\"name\":\"\xc3\xa4\",\"port\":\"A\"}",
         "{\"tv\":{\"modes\":[[1,2,3],[1,4,3]],\"name\":\"??\",\"port\":\"A\"}}"},
        {"{\"modes\":7,\"name\":\"" X_25 X_25 X_25 X_25 "\",\"port\":\"A\"}",
         "{\"tv\":{\"port\":\"A\"}}"},
        {"{\"name\":\"no port\"}", "{}"},
        {"[\"port\",\"A\"]", "{}"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ck_assert_str_eq(rewritten(cases[i][0]), cases[i][1]);
    }
}
END_TEST

START_TEST(a_full_list_keeps_its_first_modes)
{
    struct yk_tv tv = {0}, full = {0};

    yk_tv_add_mode(&tv, (struct yk_mode){1920, 1080, 50, .is_interlaced = true}); /* ignored */
    for (unsigned i = 1; i <= 2 * YK_TV_MODES_MAX; i++) {
        ck_assert(yk_tv_equal(&tv, &full));
        yk_tv_add_mode(&tv, yk_mode_make(1 + i % 2, 1, i));
        ck_assert(yk_tv_equal(&tv, &full) == (i > YK_TV_MODES_MAX));
        full = tv;
    }
    ck_assert_uint_eq(tv.mode_count, YK_TV_MODES_MAX);
}
END_TEST

START_TEST(tvs_differ_in_every_member)
{
    static const struct yk_tv none,
        each[] = {
            {.port = "A"},      {.name = "A"},  {.mode.width = 1},
            {.mode.height = 1}, {.mode.hz = 1}, {.mode.is_interlaced = true},
            {.mode_count = 1},
        };

    for (size_t i = 0; i < sizeof each / sizeof *each; i++) {
        ck_assert(!yk_tv_equal(&none, &each[i]) && yk_tv_equal(&each[i], &each[i]));
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        only_a_whole_mode_or_auto_can_be_set,
        what_is_not_valid_is_skipped_and_the_rest_counts,
        a_full_list_keeps_its_first_modes,
        tvs_differ_in_every_member,
        NULL,
    };

    return suite_main("wire tv", tests);
}

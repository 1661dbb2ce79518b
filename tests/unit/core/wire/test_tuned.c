/* TV channels and the trait `tuned` on the wire (docs/spec/extensions.md#tv-channels). */
#include "core/wire/tuned.h"
#include "lib/suite.h"

#define X_31 "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"

static struct yk_tuned read_tuned(const char *text)
{
    struct yk_tuned tuned = {0};
    struct yk_json json;

    ck_assert_msg(yk_json_index_canonical(&json, yk_slice_of(text)), "%s", text);
    yk_tuned_read(&json, 0, &tuned);
    return tuned;
}

static const char *written(struct yk_tuned tuned)
{
    static uint8_t bytes[YK_FRAME_MAX];
    struct yk_json_writer writer;

    yk_json_writer_init(&writer, bytes, sizeof bytes - 1);
    yk_json_open(&writer, '{');
    yk_tuned_write(&writer, &tuned);
    yk_json_close(&writer, '}');
    bytes[writer.size] = '\0';
    return (const char *)bytes;
}

START_TEST(a_channel_has_three_forms_and_one_spelling)
{
    static const char *const invalid[] = {"",      "0",    "007",    "5.",     "5.01",  ".1",
                                          "5_1",   "5.-1", "5.1000", "100000", "206 ",  "+5",
                                          "5.1.2", "5&a",  "ESPN",   "../5",   "5-1-1", "5,1"};
    struct yk_tv_channel channel;

    ck_assert(yk_tv_channel_parse(yk_slice_of("5.0"), &channel));
    ck_assert_str_eq(channel.text, "5.0");
    ck_assert(yk_tv_channel_parse(yk_slice_of("5-1"), &channel));
    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        ck_assert_msg(!yk_tv_channel_parse(yk_slice_of(invalid[i]), &channel), "%s", invalid[i]);
    }
    ck_assert_str_eq(channel.text, "5.1");
}
END_TEST

START_TEST(each_mark_is_replaced_with_the_channel)
{
    char out[32];

    yk_tv_channel_insert(out, "{channel}/{x}{{channel}", &(struct yk_tv_channel){"99999.999"});
    ck_assert_str_eq(out, "99999.999/{x}{99999.999");
}
END_TEST

START_TEST(texts_lose_control_characters_and_are_cut_at_a_character)
{
    struct yk_tuned tuned = {0};

    yk_tuned_set_texts(&tuned, yk_slice_of(X_31 "\xc3\xa9z"),
                       yk_slice_of("<b>\x1b\n\x7f\xc2\x85\xff Caf\xc3\xa9 \"A\"\xe2\x82"));
    ck_assert_str_eq(tuned.name, X_31);
    ck_assert_str_eq(tuned.title, "<b> Caf\xc3\xa9 \"A\"");
    yk_tuned_set_texts(&tuned, yk_slice_of(""), yk_slice_of(X_31 X_31 "\xc3\xa9z"));
    ck_assert_str_eq(tuned.name, "");
    ck_assert_str_eq(tuned.title, X_31 X_31 "\xc3\xa9");
}
END_TEST

START_TEST(the_trait_comes_back_as_it_was_read)
{
#define WHOLE                                                                               \
    "{\"assumed\":true,\"channel\":\"5.1\",\"name\":\"A\",\"result\":\"busy\",\"stamp\":7," \
    "\"standby\":true,\"title\":\"\\\"B\\\"\"}"
    ck_assert_str_eq(written(read_tuned(WHOLE)), "{\"tuned\":" WHOLE "}");
    ck_assert_str_eq(written(read_tuned("{\"channel\":\"9\"}")), "{\"tuned\":{\"channel\":\"9\"}}");
    ck_assert_str_eq(written(read_tuned("[1]")), "{}");
    ck_assert_str_eq(written(read_tuned("{\"assumed\":1,\"channel\":206,\"result\":\"done\","
                                        "\"stamp\":0,\"title\":\"\\u0001\"}")),
                     "{}");
    ck_assert_int_eq(read_tuned("{\"result\":\"new\",\"stamp\":1}").result, YK_TUNE_FAILED);
}
END_TEST

START_TEST(a_result_belongs_to_one_stamp_and_each_failure_says_why)
{
    const struct yk_tuned tuned = {.stamp = 7, .result = YK_TUNE_BUSY};

    ck_assert_int_eq(yk_tuned_result(&tuned, 8), YK_TUNE_TUNING);
    ck_assert_int_eq(yk_tuned_result(&tuned, 7), YK_TUNE_BUSY);
    ck_assert_int_eq(yk_tuned_result(&tuned, 6), YK_TUNE_NONE);
    for (enum yk_tune_result result = YK_TUNE_DONE + 1; result < YK_TUNE_END; result++) {
        ck_assert_int_eq(yk_tune_result_find(yk_slice_of(yk_tune_result_name(result))), result);
        ck_assert_ptr_nonnull(strstr(yk_tune_result_text(result), "; "));
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_channel_has_three_forms_and_one_spelling,
        each_mark_is_replaced_with_the_channel,
        texts_lose_control_characters_and_are_cut_at_a_character,
        the_trait_comes_back_as_it_was_read,
        a_result_belongs_to_one_stamp_and_each_failure_says_why,
        NULL,
    };

    return suite_main("tuned", tests);
}

/* A message's value, its orders, and its room in a frame (docs/spec/extensions.md#messages). */
#include "core/wire/frame.h"
#include "core/wire/message_words.h"
#include "core/wire/setting_words.h"
#include "lib/suite.h"
#include "unit/fullest_settings.h"

#define MESSAGE YK_SETTING_BIT(YK_SETTING_MESSAGE)

START_TEST(an_invalid_value_is_refused)
{
    static const char *const invalid[] = {
        "Last orders", "banner",      "banner:1",     "banner::a",        "big:1:a",
        "full:0:a",    "full:01:a",   "full:-1:a",    "full:1x:a",        "full:100000000000:a",
        "full:1:",     "full:1:a\tb", "full:1:a\xff", "full:1:a\xc2\x9b", FULLEST_MESSAGE "x",
    };
    struct yk_message message;

    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        ck_assert_msg(!yk_message_parse(yk_slice_of(invalid[i]), &message), "%s", invalid[i]);
    }
}
END_TEST

START_TEST(the_reset_at_its_end_wins_over_the_message_but_not_over_the_next)
{
    struct yk_settings shown = {.stamps[YK_SETTING_MESSAGE] = 5}, ended;

    yk_settings_set_message(&shown, &(struct yk_message){.end = 100, .text = "\xf0\x9f\x8d\xba"});
    ended = shown;
    yk_settings_expire(&ended, 99999);
    ck_assert_int_eq(ended.has_value, MESSAGE);
    yk_settings_expire(&ended, 100000);
    ck_assert_int_eq(ended.has_value, 0);
    ck_assert(!yk_message_is_up(&ended.message, -1));
    ck_assert_int_eq(yk_settings_newer(&ended, &shown), MESSAGE);
    shown.stamps[YK_SETTING_MESSAGE]++;
    ck_assert_int_eq(yk_settings_newer(&shown, &ended), MESSAGE);
}
END_TEST

START_TEST(captions_are_typed_like_mute)
{
    struct yk_settings settings = {0};

    ck_assert(yk_setting_parse_typed(&settings, YK_SETTING_CAPTIONS, "Yes"));
    ck_assert(settings.captions && !settings.mute);
    ck_assert(!yk_setting_parse_typed(&settings, YK_SETTING_CAPTIONS, "auto"));
}
END_TEST

/* Returns the number of signed events, with the longest IDs and numbers, that carry them all. */
static unsigned count_events(struct yk_settings rest)
{
    const struct yk_settings all = rest;
    struct yk_frame frame = {.type = YK_TYPE_EVT,
                             .origin = {64, FULLEST_ID},
                             .seq = YK_INT_MAX,
                             .ts_ms = INT64_MAX,
                             .as.evt.event = YK_EVENT_SET};
    uint8_t detail[YK_FRAME_MAX], bytes[YK_FRAME_MAX];
    struct yk_settings heard = {0}, part;
    const struct yk_auth open = {0};
    unsigned count = 0;
    struct yk_id id;

    for (; yk_settings_written(&rest) != 0; count++) {
        size_t size;

        frame.as.evt.detail =
            (struct yk_slice){detail, yk_set_event_next(&frame.origin, &rest, detail)};
        size = yk_frame_encode(&frame, &open, bytes);
        ck_assert(size > 0 && size + 64 <= YK_FRAME_MAX); /* with a signature */
        ck_assert(yk_set_event_read(frame.as.evt.detail, &id, &part));
        yk_settings_merge(&heard, &part);
    }
    ck_assert_int_eq(yk_settings_newer(&all, &heard) | yk_settings_newer(&heard, &all), 0);
    return count;
}

START_TEST(the_fullest_settings_fit_two_events_and_without_a_name_one)
{
    struct yk_settings settings = fullest_settings();

    ck_assert_uint_eq(count_events(settings), 2);
    ck_assert(yk_setting_parse(&settings, YK_SETTING_NAME, yk_slice_of("")));
    ck_assert_uint_eq(count_events(settings), 1);
}
END_TEST

START_TEST(options_are_read_as_people_type_them)
{
    static const struct {
        const char *name, *value;
        int wanted; /* seconds, minute of the day or style; -1: refused */
    } cases[] = {
        {"for", "90s", 90},      {"for", "10min", 600},
        {"for", "1h30m", 5400},  {"for", "30d", 2592000},
        {"for", "30d1s", -1},    {"for", "9999999999s", -1},
        {"for", "10", -1},       {"for", "0s", -1},
        {"for", "", -1},         {"for", "m", -1},
        {"for", "-1m", -1},      {"for", "1.5h", -1},
        {"until", "7:05", 425},  {"until", "23:59", 1439},
        {"until", "24:00", 0},   {"until", "24:01", -1},
        {"until", "7:60", -1},   {"until", "7:5", -1},
        {"until", "7", -1},      {"until", ":30", -1},
        {"until", "7:30pm", -1}, {"style", "full", YK_MESSAGE_FULL},
        {"style", "big", -1},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        enum yk_message_option option = yk_message_option_find(cases[i].name);
        struct yk_message_order order = {0};
        bool is_valid = yk_message_order_option(&order, option, cases[i].value);
        int found = (int)(order.seconds + order.until + order.message.style);

        ck_assert_msg(is_valid ? found == cases[i].wanted : found == 0 && cases[i].wanted < 0, "%s",
                      cases[i].value);
        ck_assert_str_eq(yk_message_option_name(option), cases[i].name);
        ck_assert_str_ne(yk_message_option_values(option), "");
    }
    ck_assert_int_eq(yk_message_option_find("colour"), YK_MESSAGE_OPTION_END);
}
END_TEST

START_TEST(a_bad_text_is_refused_with_its_cause)
{
    static const char *const cases[][2] = {
        {"  ", "blank"},
        {"a\nb", "line break"},
        {FULLEST_TEXT "x", "has 161 bytes; shorten it to 160"},
        {FULLEST_ESCAPES "\"", "has 41 quotation marks and backslashes; use at most 40"},
    };
    struct yk_message_order order = {0};
    char problem[YK_MESSAGE_PROBLEM_MAX];

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ck_assert(!yk_message_order_text(&order, cases[i][0], problem));
        ck_assert_msg(strstr(problem, cases[i][1]) != NULL, "%s", problem);
    }
    ck_assert(yk_message_order_text(&order, " " FULLEST_TEXT "  ", problem));
    ck_assert_str_eq(order.message.text, FULLEST_TEXT);
}
END_TEST

START_TEST(an_order_lasts_at_least_its_duration)
{
    struct yk_message_order order = {.message.text = "a"};

    ck_assert_int_eq(yk_message_from_order(&order, 1000, NULL, NULL).end, 601);
    order.seconds = 5;
    ck_assert_int_eq(yk_message_from_order(&order, 1001, NULL, NULL).end, 7);
}
END_TEST

#define CHANGE_S (10 * 86400 + 3600) /* 01:00 UTC */

/* `zone` has the hours before and after the change. */
static int64_t changing_offset(const void *zone, int64_t unix_s)
{
    return ((const int *)zone)[unix_s >= CHANGE_S] * (int64_t)3600;
}

static int64_t minutes_until(const int zone[2], int64_t from_change, uint16_t until)
{
    struct yk_message_order order = {.message.text = "a", .has_until = true, .until = until};
    int64_t now_s = CHANGE_S + from_change * 60;

    return (yk_message_from_order(&order, now_s * 1000, changing_offset, zone).end - now_s) / 60;
}

START_TEST(until_follows_a_change_of_the_clocks)
{
    const int spring[] = {1, 2}, autumn[] = {2, 1}, west[] = {-5, -5};

    ck_assert_int_eq(minutes_until(west, 0, 20 * 60 + 1), 1);
    ck_assert_int_eq(minutes_until(west, 0, 20 * 60), 24 * 60);
    ck_assert_int_eq(minutes_until(spring, -60, 150), 60); /* skipped */
    ck_assert_int_eq(minutes_until(spring, -60, 180), 60);
    ck_assert_int_eq(minutes_until(spring, -60, 210), 90);
    ck_assert_int_eq(minutes_until(autumn, -60, 150), 30);
    ck_assert_int_eq(minutes_until(autumn, -10, 150), 40); /* its second pass */
    ck_assert_int_eq(minutes_until(autumn, -10, 180), 70);
    ck_assert_int_eq(minutes_until(autumn, 50, 150), 24 * 60 - 20);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        an_invalid_value_is_refused,
        the_reset_at_its_end_wins_over_the_message_but_not_over_the_next,
        captions_are_typed_like_mute,
        the_fullest_settings_fit_two_events_and_without_a_name_one,
        options_are_read_as_people_type_them,
        a_bad_text_is_refused_with_its_cause,
        until_follows_a_change_of_the_clocks,
        an_order_lasts_at_least_its_duration,
        NULL,
    };

    return suite_main("wire message", tests);
}

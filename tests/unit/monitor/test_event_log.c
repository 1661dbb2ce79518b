#include <stdio.h>

#include "lib/suite.h"
#include "monitor/event_log.h"

static struct yk_event_log event_log;
static struct yk_http_cursor cursor;
static char out[YK_HTTP_MESSAGE_MAX + 1];
static yk_time now;

static void start(void)
{
    yk_event_log_init(&event_log, 0xabc);
    now = YK_SECOND;
}

/* Adds `count` events {"n":NUMBER}, one each second. */
static void happen(unsigned count)
{
    char json[32];

    for (unsigned i = 0; i < count; i++) {
        now += YK_SECOND;
        ck_assert(yk_event_log_begin(&event_log, now));
        snprintf(json, sizeof json, "{\"n\":%llu}", (unsigned long long)event_log.newest);
        yk_event_log_add(&event_log, yk_slice_of(json), true);
    }
}

static const char *read_some(void)
{
    size_t size = yk_event_log_read(&event_log, &cursor, out);

    ck_assert_uint_lt(size, sizeof out);
    out[size] = '\0';
    return out;
}

#define ID "0000000000000abc-"
#define CHANGE(n) "id: " ID n "\nevent: change\ndata: {\"n\":" n "}\n\n"
#define MISSED(count, n)                                                                \
    "id: " ID n "\nevent: missed\ndata: {\"v\":1,\"type\":\"missed\",\"missed\":" count \
    ",\"event\":\"" ID n "\"}\n\n"

START_TEST(a_reader_gets_what_comes_from_now_on)
{
    start();
    happen(2);
    yk_event_log_follow(&event_log, &cursor, NULL);
    ck_assert_str_eq(read_some(), "");
    happen(2);
    ck_assert_str_eq(read_some(), CHANGE("3") CHANGE("4"));
    ck_assert_str_eq(read_some(), "");
    yk_event_log_fini(&event_log);
}
END_TEST

START_TEST(a_reader_that_comes_back_gets_what_it_missed)
{
    start();
    happen(3);
    yk_event_log_follow(&event_log, &cursor, ID "1");
    ck_assert_str_eq(read_some(), CHANGE("2") CHANGE("3"));
    yk_event_log_follow(&event_log, &cursor, ID "0");
    ck_assert_str_eq(read_some(), CHANGE("1") CHANGE("2") CHANGE("3"));
    yk_event_log_follow(&event_log, &cursor, ID "3");
    ck_assert_str_eq(read_some(), "");
    yk_event_log_fini(&event_log);
}
END_TEST

START_TEST(an_id_of_another_life_or_of_none_is_said_to_be_unknown)
{
    static const char *const ids[] = {
        "0000000000000abd-1",         "",        "1", ID, ID "x", ID "1x", ID "4", ID "-1",
        ID "99999999999999999999999", "\xff\n\r"};

    start();
    happen(3);
    for (size_t i = 0; i < sizeof ids / sizeof ids[0]; i++) {
        yk_event_log_follow(&event_log, &cursor, ids[i]);
        ck_assert_msg(strcmp(read_some(), MISSED("null", "3")) == 0, "%s: %s", ids[i], out);
        ck_assert_str_eq(read_some(), "");
    }
    yk_event_log_fini(&event_log);
}
END_TEST

START_TEST(who_is_too_slow_is_told_how_many_it_missed)
{
    start();
    yk_event_log_follow(&event_log, &cursor, NULL);
    happen(YK_EVENT_LOG_MAX + 10);
    ck_assert_ptr_eq(strstr(read_some(), MISSED("10", "10") CHANGE("11")), out);
    while (read_some()[0] != '\0') {}
    ck_assert_uint_eq(cursor.event, YK_EVENT_LOG_MAX + 10);
    yk_event_log_fini(&event_log);
}
END_TEST

START_TEST(every_event_is_told_or_counted_whatever_the_pace)
{
    uint64_t reported = 0, missed = 0, state = 1;

    start();
    yk_event_log_follow(&event_log, &cursor, NULL);
    for (int i = 0; i < 300; i++) {
        state = state * 6364136223846793005U + 1442695040888963407U;
        happen((unsigned)(state >> 33) % 700);
        for (unsigned turns = (unsigned)(state >> 40) % 4; turns > 0; turns--) {
            for (const char *at = read_some(); (at = strstr(at, "\ndata: ")) != NULL; at++) {
                unsigned long long count;

                if (sscanf(at, "\ndata: {\"v\":1,\"type\":\"missed\",\"missed\":%llu", &count) ==
                    1) {
                    missed += count;
                } else {
                    reported++;
                    ck_assert_int_eq(sscanf(at, "\ndata: {\"n\":%llu}", &count), 1);
                    ck_assert_uint_eq(count, reported + missed);
                }
            }
        }
    }
    ck_assert_uint_eq(reported + missed, cursor.event);
    ck_assert_uint_gt(missed, 0);
    ck_assert_uint_gt(reported, YK_EVENT_LOG_MAX);
    yk_event_log_fini(&event_log);
}
END_TEST

START_TEST(a_flood_of_events_is_counted_and_not_kept)
{
    unsigned kept = 0;

    start();
    yk_event_log_follow(&event_log, &cursor, NULL);
    for (unsigned i = 0; i < 5 * YK_EVENT_LOG_PER_SECOND; i++) {
        if (yk_event_log_begin(&event_log, now)) {
            yk_event_log_add(&event_log, yk_slice_of("{}"), true);
            kept++;
        }
    }
    ck_assert_uint_eq(kept, YK_EVENT_LOG_PER_SECOND);
    ck_assert_str_eq(read_some(), MISSED("5000", "5000"));
    happen(1);
    ck_assert_str_eq(read_some(), CHANGE("5001"));
    yk_event_log_fini(&event_log);
}
END_TEST

START_TEST(an_event_too_large_for_a_message_counts_as_missed)
{
    static uint8_t large[YK_HTTP_MESSAGE_MAX];

    start();
    memset(large, ' ', sizeof large);
    yk_event_log_follow(&event_log, &cursor, NULL);
    ck_assert(yk_event_log_begin(&event_log, now));
    yk_event_log_add(&event_log, (struct yk_slice){large, sizeof large}, true);
    happen(1);
    ck_assert_str_eq(read_some(), MISSED("1", "1") CHANGE("2"));
    /* The largest event that fits is sent whole. */
    ck_assert(yk_event_log_begin(&event_log, now + YK_SECOND));
    yk_event_log_add(&event_log, (struct yk_slice){large, sizeof large - 256}, true);
    ck_assert_uint_gt(strlen(read_some()), sizeof large - 256);
    ck_assert_str_eq(out + strlen(out) - 3, " \n\n");
    yk_event_log_fini(&event_log);
}
END_TEST

START_TEST(each_reader_gets_each_beat_once)
{
    start();
    yk_event_log_heartbeat(&event_log, yk_slice_of("{\"b\":1}"));
    yk_event_log_follow(&event_log, &cursor, NULL);
    happen(1);
    ck_assert_str_eq(read_some(), "event: beat\ndata: {\"b\":1}\n\n");
    ck_assert_str_eq(read_some(), CHANGE("1"));
    yk_event_log_heartbeat(&event_log, yk_slice_of("{\"b\":2}"));
    yk_event_log_heartbeat(&event_log, yk_slice_of("{\"b\":3}"));
    ck_assert_str_eq(read_some(), "event: beat\ndata: {\"b\":3}\n\n");
    ck_assert_str_eq(read_some(), "");
    yk_event_log_fini(&event_log);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_reader_gets_what_comes_from_now_on,
        a_reader_that_comes_back_gets_what_it_missed,
        an_id_of_another_life_or_of_none_is_said_to_be_unknown,
        who_is_too_slow_is_told_how_many_it_missed,
        every_event_is_told_or_counted_whatever_the_pace,
        a_flood_of_events_is_counted_and_not_kept,
        an_event_too_large_for_a_message_counts_as_missed,
        each_reader_gets_each_beat_once,
        NULL,
    };

    return suite_main("news", tests);
}

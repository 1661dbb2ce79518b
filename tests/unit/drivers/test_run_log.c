#include <string.h>

#include "drivers/run_log.h"
#include "lib/suite.h"

static struct yk_run_log run_log;
static unsigned counts[YK_LOG_DEBUG + 1];

static void count(void *host, enum yk_log_level level, const char *format, ...)
{
    (void)host;
    (void)format;
    counts[level]++;
}

static const struct yk_driver_env env = {.log = count};

static void start(void)
{
    run_log = (struct yk_run_log){0};
    memset(counts, 0, sizeof counts);
}

static bool is_logged(const char *line)
{
    unsigned before = counts[YK_LOG_INFO];

    yk_run_log_output(&run_log, &env, true, "ffmpeg", line);
    return counts[YK_LOG_INFO] > before;
}

START_TEST(what_differs_at_each_attempt_is_not_new)
{
    static const char *const pairs[][2] = {
        {"[tcp @ 0x55d0c8a3b2c0] refused", "[tcp @ 0x7ffe12] refused"},
        {"21:04:59.401 no display", "21:05:00.404 no display"},
        {"error 21:04:59,401 no display", "error 22:05:00,404 no display"},
        {"no route to 10.0.0.5:40112", "no route to 10.0.0.140:51234"},
        {"no route to fe80::abcd", "no route to fe80::1:2f"},
        {"no answer from aa:bb:0c:dd:ee:01", "no answer from 12:34:56:ab:cd:ef"},
        {"started pid 401", "started pid 404"},
        {"failed after 401 ms", "failed after 3 ms"},
        {"timed out after 500 milliseconds", "timed out after 502 milliseconds"},
        {"exited with status 1 after 0.1 s", "exited with status 1 after 12.0 s"},
        {"2027-01-05T21:04:59Z failed after 12ms", "2027-01-05T22:05:00Z failed after 7ms"},
        {"cannot read chunk20417.ts", "cannot read chunk20418.ts"},
        {"attempt 9, session xK3qZ", "attempt 10, session 7pLmn"},
    };

    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++) {
        start();
        ck_assert(is_logged(pairs[i][0]));
        ck_assert_msg(!is_logged(pairs[i][1]), "%s", pairs[i][1]);
    }
}
END_TEST

START_TEST(other_words_and_other_codes_are_new)
{
    static const char *const pairs[][2] = {
        {"cannot open display", "audio device is busy"},
        {"The requested URL returned error: 401", "The requested URL returned error: 404"},
        {"HTTP/1.1 401", "HTTP/1.1 404"},
        {"500", "503"},
        {"the server said 401.", "the server said 403."},
        {"{\"code\":7}", "{\"code\":8}"},
        {"[Errno 111]", "[Errno 113]"},
        {"exited with status 3 after 0.1 s", "exited with status 4 after 0.1 s"},
        {"no decoder for h264", "no decoder for h265"},
        {"cannot open /dev/video0", "cannot open /dev/video1"},
        {"нет сети", "нет звука"},
    };

    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++) {
        start();
        ck_assert(is_logged(pairs[i][0]));
        ck_assert_msg(is_logged(pairs[i][1]), "%s", pairs[i][1]);
        ck_assert(!is_logged(pairs[i][0]));
    }
}
END_TEST

START_TEST(only_a_retry_hides_a_known_line)
{
    start();
    for (int run = 0; run < 3; run++) {
        yk_run_log_output(&run_log, &env, run == 2, "sh", "no sound");
        yk_run_log_step(&run_log, &env, run == 2, YK_LOG_WARNING, "ended after %d s", run);
    }
    ck_assert_uint_eq(counts[YK_LOG_INFO], 2);
    ck_assert_uint_eq(counts[YK_LOG_WARNING], 2);
    ck_assert_uint_eq(counts[YK_LOG_DEBUG], 2);
}
END_TEST

START_TEST(new_lines_are_limited_with_one_warning_until_the_hour_ends)
{
    start();
    for (int i = 0; i < 400; i++) {
        is_logged((char[]){(char)('g' + i / 20), (char)('g' + i % 20), '\0'});
    }
    ck_assert_uint_eq(counts[YK_LOG_INFO], YK_RUN_LOG_LINES_MAX);
    ck_assert_uint_eq(counts[YK_LOG_WARNING], 1);
    run_log.forget_at -= YK_HOUR;
    ck_assert(is_logged("gg"));
    ck_assert(is_logged("zz"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        what_differs_at_each_attempt_is_not_new,
        other_words_and_other_codes_are_new,
        only_a_retry_hides_a_known_line,
        new_lines_are_limited_with_one_warning_until_the_hour_ends,
        NULL,
    };

    return suite_main("run log", tests);
}

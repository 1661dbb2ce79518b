/* A TV tuner is tuned once per order and otherwise only read; and its configuration. */
#include "lib/suite.h"
#include "media/encoder_config.h"
#include "tv_tuner/settings.h"
#include "tv_tuner/tuning.h"

static struct yk_tuning tuning;
static yk_time now;

static void order(uint64_t stamp, const char *channel)
{
    struct yk_tv_channel wanted = {{0}};

    yk_tv_channel_parse(yk_slice_of(channel), &wanted);
    yk_tuning_order(&tuning, stamp, &wanted, now + 30 * YK_SECOND, now);
}

/* Waits for the next request. */
static void expect(enum yk_tuning_request request)
{
    now = yk_tuning_deadline(&tuning) > now ? yk_tuning_deadline(&tuning) : now;
    ck_assert_int_eq(yk_tuning_next(&tuning, now), request);
    ck_assert_int_eq(yk_tuning_next(&tuning, now), YK_TUNING_NOTHING);
}

static void answer(enum yk_tune_result result, const char *channel)
{
    struct yk_tv_answer given = {.result = result};

    yk_tv_channel_parse(yk_slice_of(channel), &given.seen.channel);
    yk_tuning_done(&tuning, &given, now);
}

static void read_as(enum yk_tune_result result, const char *channel)
{
    expect(YK_TUNING_READ);
    answer(result, channel);
}

static void start(void)
{
    tuning = (struct yk_tuning){.can_read = true};
    now = YK_SECOND;
    read_as(YK_TUNE_DONE, "202");
}

static void accept_order(uint64_t stamp, const char *channel)
{
    order(stamp, channel);
    expect(YK_TUNING_TUNE);
    ck_assert_str_eq(tuning.sent.text, channel);
    answer(YK_TUNE_DONE, "");
}

START_TEST(an_order_is_done_when_it_is_read_back_and_the_remote_has_the_last_word)
{
    start();
    accept_order(7, "206");
    read_as(YK_TUNE_DONE, "202");
    ck_assert_int_eq(tuning.tuned.result, YK_TUNE_TUNING);
    read_as(YK_TUNE_DONE, "206");
    ck_assert_int_eq(yk_tuned_result(&tuning.tuned, 7), YK_TUNE_DONE);
    ck_assert(yk_tuning_deadline(&tuning) == now + YK_TUNING_POLL);
    read_as(YK_TUNE_DONE, "212");
    read_as(YK_TUNE_DONE, "212");
    ck_assert_str_eq(tuning.tuned.channel.text, "212");
    ck_assert_int_eq(yk_tuned_result(&tuning.tuned, 7), YK_TUNE_DONE);
    accept_order(8, "206");
}
END_TEST

static void check_no_effect(enum yk_tune_result reading, enum yk_tune_result result)
{
    yk_time sent;

    start();
    accept_order(7, "999");
    for (sent = now; tuning.tuned.result == YK_TUNE_TUNING;) {
        read_as(reading, "202");
    }
    ck_assert(now == sent + YK_TUNING_CONFIRM);
    ck_assert_int_eq(tuning.tuned.result, result);
    read_as(YK_TUNE_DONE, "202");
}

START_TEST(an_order_without_effect_fails_and_is_not_repeated)
{
    check_no_effect(YK_TUNE_DONE, YK_TUNE_FAILED);
    check_no_effect(YK_TUNE_UNREACHABLE, YK_TUNE_UNREACHABLE);
}
END_TEST

START_TEST(one_slow_read_does_not_fail_an_order)
{
    start();
    accept_order(7, "206");
    expect(YK_TUNING_READ);
    now += YK_TUNING_CONFIRM;
    answer(YK_TUNE_DONE, "202");
    read_as(YK_TUNE_DONE, "206");
    ck_assert_int_eq(tuning.tuned.result, YK_TUNE_DONE);
}
END_TEST

START_TEST(only_the_newest_order_follows_a_running_one)
{
    start();
    order(7, "206");
    expect(YK_TUNING_TUNE);
    order(8, "209");
    order(9, "212");
    answer(YK_TUNE_BUSY, "");
    ck_assert_int_eq(yk_tuned_result(&tuning.tuned, 9), YK_TUNE_TUNING);
    expect(YK_TUNING_TUNE);
    ck_assert_str_eq(tuning.sent.text, "212");
    answer(YK_TUNE_BUSY, "");
    ck_assert_int_eq(yk_tuned_result(&tuning.tuned, 9), YK_TUNE_BUSY);
    ck_assert_str_eq(tuning.tuned.channel.text, "202");
    ck_assert_int_eq(tuning.warning, YK_FAULT_NONE);
}
END_TEST

static bool follows_slow_tune(yk_time time_left, enum yk_tune_result result)
{
    start();
    order(7, "212");
    expect(YK_TUNING_TUNE);
    now += 2 * YK_SECOND;
    yk_tuning_order(&tuning, 8, &(struct yk_tv_channel){"300"}, now + time_left, now);
    now += 33 * YK_SECOND;
    answer(result, "");
    return yk_tuning_next(&tuning, now) == YK_TUNING_TUNE;
}

START_TEST(an_order_does_not_expire_behind_a_slow_tune)
{
    ck_assert(follows_slow_tune(30 * YK_SECOND, YK_TUNE_DONE));
    ck_assert_str_eq(tuning.sent.text, "300");
    ck_assert(follows_slow_tune(YK_SECOND, YK_TUNE_UNKNOWN_CHANNEL));
    ck_assert(!follows_slow_tune(0, YK_TUNE_DONE));
    ck_assert(!follows_slow_tune(30 * YK_SECOND, YK_TUNE_UNREACHABLE));
    ck_assert_int_eq(yk_tuned_result(&tuning.tuned, 8), YK_TUNE_LATE);
}
END_TEST

START_TEST(an_order_that_has_waited_too_long_and_a_reset_tune_nothing)
{
    start();
    expect(YK_TUNING_READ);
    order(7, "206");
    now += 30 * YK_SECOND;
    answer(YK_TUNE_DONE, "202");
    ck_assert_int_eq(yk_tuning_next(&tuning, now), YK_TUNING_NOTHING);
    ck_assert_int_eq(yk_tuned_result(&tuning.tuned, 7), YK_TUNE_LATE);
    order(8, "");
    ck_assert_int_eq(yk_tuned_result(&tuning.tuned, 8), YK_TUNE_DONE);
    read_as(YK_TUNE_DONE, "202");
}
END_TEST

START_TEST(the_second_failed_read_is_a_warning_and_hides_the_channel)
{
    start();
    read_as(YK_TUNE_UNREACHABLE, "");
    ck_assert(tuning.warning == YK_FAULT_NONE && yk_tv_channel_is_set(&tuning.tuned.channel));
    ck_assert(yk_tuning_deadline(&tuning) == now + YK_TUNING_CHECK);
    read_as(YK_TUNE_UNREACHABLE, "");
    ck_assert_int_eq(tuning.warning, YK_FAULT_TUNER_UNREACHABLE);
    ck_assert_str_eq(tuning.tuned.channel.text, "");
    read_as(YK_TUNE_REFUSED, "");
    ck_assert_int_eq(tuning.warning, YK_FAULT_TUNER_FAILED);
    read_as(YK_TUNE_DONE, "202");
    ck_assert_int_eq(tuning.warning, YK_FAULT_NONE);
}
END_TEST

START_TEST(bad_settings_are_refused_with_their_place)
{
#define URL(url, more) "{'driver': {'source': '" url "'" more "}}"
#define FIRST ", 'first_channel': '5-1'"
    static const char *const cases[][2] = {
        {"{'tuner': 'directv'}", "tuner: \"directv\" has no known type"},
        {"{'tuner': {'type': 'directv'}}", "tuner.host: \"\" is not"},
        {"{'tuner': {'type': 'directv', 'host': '224.0.0.1'}}", "tuner.host"},
        {"{'tuner': {'type': 'directv', 'host': '10.0.0.1', 'port': 0}}", "tuner.port"},
        {"{'tuner': {'type': 'command'}}", "tuner.tune: needs"},
        {"{'tuner': {'type': 'command', 'tune': ['{channel}', '5']}}", "tuner.tune: needs"},
        {"{'tuner': {'type': 'command', 'tune': ['a', '{channel}'], 'status': 1}}", "tuner.status"},
        {URL("http://tv/v{channel}", ""), "driver.first_channel: is required"},
        {URL("http://tv/v{channel}", ", 'first_channel': 5"), "as a string"},
        {URL("http://tv/v5", FIRST), "the URL has no {channel}"},
        {URL("http://{channel}:a@tv/v5", FIRST), "the URL has no {channel}"},
        {URL("http://tv{channel}/", FIRST), "only in its path or query"},
        {URL("http://tv:{channel}/", FIRST), "only in its path or query"},
        {URL("test", FIRST), "applies only to a network stream"},
    };
    static struct yk_encoder_settings encoder;
    struct yk_tv_tuner_settings tuner;

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct yk_refusal why = {0};
        char text[128];
        json_t *root;

        for (size_t at = 0; at <= strlen(cases[i][0]); at++) {
            text[at] = (char)(cases[i][0][at] == '\'' ? '"' : cases[i][0][at]);
        }
        root = json_loads(text, 0, NULL);
        ck_assert(!yk_tv_tuner_settings_parse(&tuner, json_object_get(root, "tuner"), &why) ||
                  !yk_encoder_config_read(&encoder, json_object_get(root, "driver"), &why));
        ck_assert_msg(strstr(why.text, cases[i][1]) != NULL, "%s: %s", text, why.text);
        ck_assert_msg(strstr(why.text, "; ") != NULL, "no remedy: %s", why.text);
        json_decref(root);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        an_order_is_done_when_it_is_read_back_and_the_remote_has_the_last_word,
        an_order_without_effect_fails_and_is_not_repeated,
        one_slow_read_does_not_fail_an_order,
        only_the_newest_order_follows_a_running_one,
        an_order_does_not_expire_behind_a_slow_tune,
        an_order_that_has_waited_too_long_and_a_reset_tune_nothing,
        the_second_failed_read_is_a_warning_and_hides_the_channel,
        bad_settings_are_refused_with_their_place,
        NULL,
    };

    return suite_main("tuning", tests);
}

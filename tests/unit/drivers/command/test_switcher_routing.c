#include "drivers/command/routing.h"

#include "lib/suite.h"

#define OUTPUTS_MAX 40

static struct yk_switcher switcher;
static struct yk_switcher_output outputs[OUTPUTS_MAX];
static yk_time now;

/* Adds the outputs "1", "2" and so on. */
static void begin(size_t count)
{
    static char names[OUTPUTS_MAX][24];

    switcher = (struct yk_switcher){.name = {3, "bar"}};
    now = YK_SECOND;
    for (size_t i = 0; i < count; i++) {
        snprintf(names[i], sizeof names[i], "%zu", i + 1);
        yk_switcher_add(&switcher, &outputs[i], names[i], now);
    }
}

static void route(size_t output, const char *input)
{
    yk_switcher_set_goal(&switcher, &outputs[output - 1], YK_SWITCHER_ROUTE, input, now);
}

/* As the agent does between two sources. */
static void replace(size_t output, const char *input)
{
    yk_switcher_set_goal(&switcher, &outputs[output - 1], YK_SWITCHER_LEAVE, "", now);
    route(output, input);
}

/* Waits for the next run, and returns its switches. */
static const char *start_run(void)
{
    static char text[1024];
    struct yk_switcher_run run;

    now = yk_switcher_deadline(&switcher) > now ? yk_switcher_deadline(&switcher) : now;
    yk_switcher_begin_run(&switcher, &run);
    ck_assert_uint_eq(yk_switcher_deadline(&switcher), YK_TIME_NEVER);
    text[0] = '\0';
    for (size_t i = 0; i < run.count; i++) {
        yk_append(text, sizeof text, " ", "%s", run.switches[i]);
    }
    return text;
}

/* `routes` are the printed lines, separated by commas; NULL: the program fails. */
static void end_run(const char *routes)
{
    char lines[1024], *rest = lines;

    snprintf(lines, sizeof lines, "%s", routes != NULL ? routes : "");
    while (rest != NULL) {
        yk_switcher_read_line(&switcher, strsep(&rest, ","));
    }
    yk_switcher_end_run(&switcher, routes != NULL ? NULL : "failed", now);
}

#define RUN(switches, routes)                    \
    do {                                         \
        ck_assert_str_eq(start_run(), switches); \
        end_run(routes);                         \
    } while (0)

#define EXPECT(output, expected, ...)                                             \
    do {                                                                          \
        struct yk_switcher_report report =                                        \
            yk_switcher_report_of(&switcher, &outputs[(output) - 1]);             \
        ck_assert_msg(report.status == (expected) &&                              \
                          yk_faults_equal(report.faults, YK_FAULTS(__VA_ARGS__)), \
                      "status %d: %s", report.status, report.detail);             \
    } while (0)

static yk_time time_to_run(void)
{
    return yk_switcher_deadline(&switcher) - now;
}

START_TEST(switches_are_collected_and_a_run_has_sixteen)
{
    char routes[1024] = "";
    struct yk_switcher_run run;

    begin(OUTPUTS_MAX);
    for (size_t i = 1; i <= OUTPUTS_MAX; i++) {
        yk_append(routes, sizeof routes, ",", "%zu=a", i);
    }
    RUN("", routes);
    ck_assert_uint_eq(time_to_run(), YK_SWITCHER_POLL);
    now += YK_SWITCHER_PAUSE;
    for (size_t i = 1; i <= OUTPUTS_MAX; i++) {
        route(i, "b");
        ck_assert_uint_eq(time_to_run(), YK_SWITCHER_COLLECT - (i - 1) * YK_MS);
        now += YK_MS;
    }
    for (size_t left = OUTPUTS_MAX; left > 0; left -= run.count) {
        yk_switcher_begin_run(&switcher, &run);
        ck_assert_uint_eq(run.count, left < 16 ? left : 16);
        end_run(routes);
        ck_assert_uint_eq(time_to_run(), left > 16 ? YK_SWITCHER_PAUSE : YK_SWITCHER_READ_BACK);
    }
}
END_TEST

START_TEST(an_output_is_read_before_it_is_switched)
{
    begin(3);
    route(1, "a");
    route(2, "a");
    EXPECT(1, YK_REPORT_PENDING, YK_FAULT_NONE);
    RUN("", "1=a,2=b,3=a");
    EXPECT(1, YK_REPORT_ACTIVE, YK_FAULT_NONE);
    route(3, "a"); /* its reading may be 5 s old */
    EXPECT(3, YK_REPORT_PENDING, YK_FAULT_NONE);
    RUN("2=a", "1=a,2=a,3=c");
    RUN("3=a", "1=a,2=a,3=a");
    EXPECT(3, YK_REPORT_ACTIVE, YK_FAULT_NONE);
}
END_TEST

START_TEST(a_slow_switch_is_sent_once_and_read_each_second)
{
    begin(1);
    RUN("", "1=a");
    route(1, "b");
    RUN("1=b", "1=a");
    for (int second = 1; second < 30; second++) {
        route(1, "b");
        ck_assert_uint_eq(time_to_run(), YK_SWITCHER_READ_BACK);
        RUN("", "1=a");
        EXPECT(1, YK_REPORT_PENDING, YK_FAULT_NONE);
    }
    RUN("", "1=b");
    EXPECT(1, YK_REPORT_ACTIVE, YK_FAULT_NONE);
    ck_assert_uint_eq(time_to_run(), YK_SWITCHER_POLL);
}
END_TEST

START_TEST(an_ignored_switch_stays_wrong_through_its_retries)
{
    begin(1);
    RUN("", "1=a");
    route(1, "b");
    RUN("1=b", "1=a");
    now += YK_SWITCHER_SETTLE;
    RUN("", "1=a");
    for (int retry = 0; retry < 3; retry++) {
        EXPECT(1, YK_REPORT_ERROR, YK_FAULT_WRONG_CHANNEL, YK_FAULT_SWITCHER_MISSED);
        ck_assert_uint_eq(time_to_run(), YK_SWITCHER_POLL);
        route(1, "b");
        EXPECT(1, YK_REPORT_ERROR, YK_FAULT_WRONG_CHANNEL, YK_FAULT_SWITCHER_MISSED);
        RUN("1=b", "1=a");
    }
    RUN("", "1=b");
    EXPECT(1, YK_REPORT_ACTIVE, YK_FAULT_NONE);
}
END_TEST

START_TEST(a_switch_back_is_sent_while_the_first_may_still_take_effect)
{
    begin(1);
    RUN("", "1=a");
    route(1, "b");
    ck_assert_str_eq(start_run(), "1=b");
    replace(1, "a");
    end_run("1=a");
    EXPECT(1, YK_REPORT_PENDING, YK_FAULT_NONE);
    RUN("1=a", "1=a");
    EXPECT(1, YK_REPORT_ACTIVE, YK_FAULT_NONE);
}
END_TEST

START_TEST(a_change_at_the_front_panel_is_reported_and_undone)
{
    begin(2);
    route(1, "a");
    RUN("", "1=a,2=a");
    RUN("", "1=b,2=b");
    EXPECT(1, YK_REPORT_PENDING, YK_FAULT_WRONG_CHANNEL, YK_FAULT_SWITCHER_MISSED);
    EXPECT(2, YK_REPORT_IDLE, YK_FAULT_NONE);
    ck_assert_uint_eq(time_to_run(), YK_SWITCHER_PAUSE);
    RUN("1=a", "1=a,2=b");
    EXPECT(1, YK_REPORT_ACTIVE, YK_FAULT_NONE);
}
END_TEST

START_TEST(an_ignored_release_names_its_cause_and_blocks_no_switch)
{
    begin(1);
    RUN("", "1=a");
    yk_switcher_set_goal(&switcher, outputs, YK_SWITCHER_RELEASE, "none", now);
    RUN("1=none", "1=a");
    EXPECT(1, YK_REPORT_PENDING, YK_FAULT_NONE);
    now += YK_SWITCHER_SETTLE;
    RUN("", "1=a");
    EXPECT(1, YK_REPORT_ERROR, YK_FAULT_WRONG_CHANNEL, YK_FAULT_SWITCHER_CANNOT_CLEAR);
    replace(1, "b");
    RUN("1=b", "1=b");
    EXPECT(1, YK_REPORT_ACTIVE, YK_FAULT_NONE);
}
END_TEST

START_TEST(one_failed_poll_is_not_reported_and_a_dead_switcher_gets_only_polls)
{
    begin(3);
    route(1, "a");
    route(2, "a");
    RUN("", "1=a,2=unknown,3=a");
    RUN("2=a", "1=a,2=unknown,3=a");
    EXPECT(2, YK_REPORT_ACTIVE, YK_FAULT_CHANNEL_UNCONFIRMED);
    RUN("", NULL);
    EXPECT(1, YK_REPORT_ACTIVE, YK_FAULT_NONE);
    ck_assert_uint_eq(time_to_run(), YK_SWITCHER_READ_BACK);
    RUN("", NULL);
    EXPECT(1, YK_REPORT_ERROR, YK_FAULT_DEVICE_OFFLINE, YK_FAULT_SWITCHER_FAILED);
    EXPECT(3, YK_REPORT_IDLE, YK_FAULT_DEVICE_OFFLINE, YK_FAULT_SWITCHER_FAILED);
    route(1, "a"); /* the agent's retry */
    ck_assert_uint_eq(time_to_run(), YK_SWITCHER_POLL);
    route(3, "b");
    RUN("", NULL);
    RUN("", "1=a,2=unknown,3=a");
    RUN("2=a 3=b", "1=a,2=unknown,3=b");
    RUN("", "1=a,2=unknown,3=b");
}
END_TEST

START_TEST(the_switches_of_a_failed_run_are_made_alone_after_newer_ones)
{
    begin(4);
    RUN("", "1=a,2=a,3=a,4=a");
    route(1, "b");
    route(2, "bad");
    route(3, "b");
    RUN("1=b 2=bad 3=b", NULL);
    RUN("", "1=b,2=a,3=a,4=a");
    route(4, "b");
    RUN("4=b", "1=b,2=a,3=a,4=b");
    RUN("2=bad", NULL);
    EXPECT(2, YK_REPORT_ERROR, YK_FAULT_WRONG_CHANNEL, YK_FAULT_SWITCHER_MISSED);
    RUN("", "1=b,2=a,3=a,4=b");
    RUN("3=b", "1=b,2=a,3=b,4=b");
    EXPECT(3, YK_REPORT_ACTIVE, YK_FAULT_NONE);
    ck_assert_uint_eq(time_to_run(), YK_SWITCHER_POLL);
}
END_TEST

START_TEST(an_offline_or_omitted_output_is_switched_when_it_returns)
{
    begin(2);
    route(1, "b");
    route(2, "b");
    RUN("", "1=offline,21=a,2 =a,2=a b");
    EXPECT(1, YK_REPORT_ERROR, YK_FAULT_DEVICE_OFFLINE);
    EXPECT(2, YK_REPORT_ERROR, YK_FAULT_DEVICE_OFFLINE, YK_FAULT_SWITCHER_UNLISTED);
    ck_assert_uint_eq(time_to_run(), YK_SWITCHER_POLL);
    RUN("", "1=a,2=a");
    RUN("1=b 2=b", "1=b,2=b");
}
END_TEST

START_TEST(an_output_that_joins_during_a_run_is_not_called_omitted)
{
    begin(1);
    start_run();
    yk_switcher_read_line(&switcher, "2=a");
    yk_switcher_add(&switcher, &outputs[1], "2", now);
    end_run("1=a");
    ck_assert(yk_faults_equal(yk_switcher_device_faults(&switcher, &outputs[1]),
                              YK_FAULTS(YK_FAULT_SWITCHER_UNREAD)));
    ck_assert_uint_eq(time_to_run(), YK_SWITCHER_PAUSE);
}
END_TEST

static void press_twenty_times(void)
{
    for (int press = 0; press < 20; press++) {
        yk_switcher_reselect(&switcher, outputs, now);
        route(1, "b");
    }
}

START_TEST(presses_repeat_an_unreadable_switch_once_after_the_pause)
{
    begin(1);
    route(1, "b");
    RUN("", "1=unknown");
    RUN("1=b", "1=unknown");
    press_twenty_times();
    EXPECT(1, YK_REPORT_PENDING, YK_FAULT_NONE);
    ck_assert_uint_eq(time_to_run(), YK_SWITCHER_PAUSE);
    ck_assert_str_eq(start_run(), "1=b");
    press_twenty_times();
    end_run("1=unknown");
    RUN("1=b", "1=unknown");
    ck_assert_uint_eq(time_to_run(), YK_SWITCHER_POLL);
    route(1, "b"); /* its source has returned */
    RUN("", "1=unknown");
}
END_TEST

START_TEST(presses_repeat_a_lost_switch_but_not_one_that_has_arrived)
{
    begin(1);
    route(1, "b");
    RUN("", "1=a");
    RUN("1=b", "1=a");
    press_twenty_times();
    RUN("", "1=a");
    RUN("1=b", "1=a");
    for (int round = 0; round < 2; round++) { /* before and after its confirmation */
        press_twenty_times();
        ck_assert_uint_eq(time_to_run(), YK_SWITCHER_PAUSE);
        RUN("", "1=b");
        EXPECT(1, YK_REPORT_ACTIVE, YK_FAULT_NONE);
        ck_assert_uint_eq(time_to_run(), YK_SWITCHER_POLL);
    }
}
END_TEST

START_TEST(a_press_wakes_a_matrix_that_has_just_entered_standby)
{
    begin(1);
    route(1, "b");
    RUN("", "1=b");
    press_twenty_times();
    EXPECT(1, YK_REPORT_ACTIVE, YK_FAULT_NONE);
    RUN("", "1=unknown");
    RUN("1=b", "1=b");
    RUN("", "1=unknown");
    RUN("", "1=unknown"); /* without a press, it may sleep */
}
END_TEST

START_TEST(retries_do_not_postpone_the_fault_of_a_lost_switch)
{
    begin(1);
    route(1, "b");
    RUN("", "1=a");
    RUN("1=b", "1=a");
    for (yk_time end = now + YK_SWITCHER_SETTLE; now < end;) {
        route(1, "b");
        RUN("", "1=a");
    }
    EXPECT(1, YK_REPORT_ERROR, YK_FAULT_WRONG_CHANNEL, YK_FAULT_SWITCHER_MISSED);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        switches_are_collected_and_a_run_has_sixteen,
        an_output_is_read_before_it_is_switched,
        a_slow_switch_is_sent_once_and_read_each_second,
        an_ignored_switch_stays_wrong_through_its_retries,
        a_switch_back_is_sent_while_the_first_may_still_take_effect,
        a_change_at_the_front_panel_is_reported_and_undone,
        an_ignored_release_names_its_cause_and_blocks_no_switch,
        one_failed_poll_is_not_reported_and_a_dead_switcher_gets_only_polls,
        the_switches_of_a_failed_run_are_made_alone_after_newer_ones,
        an_offline_or_omitted_output_is_switched_when_it_returns,
        an_output_that_joins_during_a_run_is_not_called_omitted,
        presses_repeat_an_unreadable_switch_once_after_the_pause,
        presses_repeat_a_lost_switch_but_not_one_that_has_arrived,
        a_press_wakes_a_matrix_that_has_just_entered_standby,
        retries_do_not_postpone_the_fault_of_a_lost_switch,
        NULL,
    };

    return suite_main("switcher routing", tests);
}

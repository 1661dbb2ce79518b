/* The webhook and mail each get every message once, whatever becomes of the other. */
#include "control/core/alerts/alert_queue.h"
#include "unit/schedule_trace.h"

#define AFTER (10 * YK_SECOND)
#define NOTICED (YK_PEER_TIMEOUT + AFTER + 3 * YK_SECOND)
#define EVENTS(channel, wanted) ck_assert_str_eq(trace_members(sent[channel], "event"), wanted)

static json_t *sent[YK_MESSAGE_CHANNELS];
static size_t ended[YK_MESSAGE_CHANNELS];
static struct yk_post_result
    results[YK_MESSAGE_CHANNELS]; /* without `problem`, the channel stalls */

static void receive(enum yk_channel channel, const json_t *message)
{
    ck_assert_uint_eq(json_array_size(sent[channel]), ended[channel]);
    json_array_append_new(sent[channel], json_deep_copy(message));
}

static void on_post(json_t *message)
{
    receive(YK_CHANNEL_WEBHOOK, message);
}

static void on_mail(json_t *message)
{
    receive(YK_CHANNEL_MAIL, message);
}

static void pass(yk_time time)
{
    for (yk_time until = bar.now + time; bar.now < until; bar_pass(YK_SECOND)) {
        for (enum yk_channel channel = 0; channel < YK_MESSAGE_CHANNELS; channel++) {
            while (results[channel].problem != NULL &&
                   ended[channel] < json_array_size(sent[channel])) {
                ended[channel]++;
                bar_step((struct yk_control_input){.kind = YK_CONTROL_POSTED,
                                                   .as.posted = results[channel]});
            }
        }
    }
}

static void restart(void)
{
    for (enum yk_channel channel = 0; channel < YK_MESSAGE_CHANNELS; channel++) {
        json_decref(sent[channel]);
        sent[channel] = json_array();
        ended[channel] = 0;
        results[channel] = (struct yk_post_result){.channel = channel, .problem = ""};
    }
    bar_control(true);
}

static void open_site(void)
{
    trace_open();
    bar.on_post = on_post;
    bar.on_mail = on_mail;
    bar.alert_after = AFTER;
    restart();
    pass(SETTLED);
}

static void fail_and_recover(void)
{
    bar_power("pc", false);
    pass(NOTICED);
    bar_power("pc", true);
    pass(NOTICED);
}

static const char *problem(void)
{
    return json_string_value(trace_get("root GET /alerts", "problem"));
}

static json_int_t queued(void)
{
    return json_integer_value(trace_get("root GET /alerts", "queued"));
}

START_TEST(a_stalled_channel_neither_blocks_nor_repeats_the_other)
{
    for (enum yk_channel stalled = 0; stalled < YK_MESSAGE_CHANNELS; stalled++) {
        enum yk_channel other = stalled == YK_CHANNEL_MAIL ? YK_CHANNEL_WEBHOOK : YK_CHANNEL_MAIL;

        open_site();
        results[stalled].problem = NULL;
        fail_and_recover();
        EVENTS(stalled, "problem");
        EVENTS(other, "problem resolved");
        ck_assert_int_eq(queued(), 2);

        json_t *first = json_incref(json_array_get(sent[stalled], 0));

        restart();
        pass(SETTLED);
        EVENTS(stalled, "problem resolved");
        EVENTS(other, "");
        ck_assert(json_equal(first, json_array_get(sent[stalled], 0)));
        json_decref(first);
    }
}
END_TEST

START_TEST(the_note_names_each_channel_that_fails_until_it_works)
{
    open_site();
    results[YK_CHANNEL_WEBHOOK].problem = "no hook";
    results[YK_CHANNEL_MAIL].problem = "no mail";
    bar_power("pc", false);
    pass(NOTICED);
    ck_assert_str_eq(problem(), "alerts are not delivered: no hook; also, no mail");
    MENTIONS(trace_members(trace_get("root GET /state", "notes"), "text"), "no mail");
    MENTIONS(trace_members(trace_get("marc GET /state", "notes"), "text"),
             "alerts are not delivered; ask an admin");
    results[YK_CHANNEL_WEBHOOK].problem = "";
    pass(NOTICED);
    ck_assert_str_eq(problem(), "alerts are not delivered: no mail");
    results[YK_CHANNEL_MAIL].problem = "";
    pass(2 * NOTICED);
    ck_assert_ptr_null(problem());
}
END_TEST

START_TEST(a_mail_that_some_recipients_have_is_reported_and_not_repeated)
{
    open_site();
    results[YK_CHANNEL_MAIL].problem = "one is unknown";
    results[YK_CHANNEL_MAIL].is_partial = true;
    fail_and_recover();
    EVENTS(YK_CHANNEL_MAIL, "problem resolved");
    ck_assert_str_eq(problem(), "alerts are not delivered to every recipient: one is unknown");
    MENTIONS(trace_members(trace_get("marc GET /state", "notes"), "text"),
             "alerts are not delivered to every recipient; ask an admin");
    ck_assert_str_ne(yk_text_of(json_array_get(sent[YK_CHANNEL_MAIL], 0), "id"),
                     yk_text_of(json_array_get(sent[YK_CHANNEL_MAIL], 1), "id"));
}
END_TEST

START_TEST(a_flood_of_messages_does_not_repeat_a_rejected_login_more_often)
{
    struct yk_alert_queue queue = {0};

    open_site();
    results[YK_CHANNEL_MAIL].problem = "wrong password";
    results[YK_CHANNEL_MAIL].is_permanent = true;
    for (int i = 0; i < 10 * YK_ALERT_QUEUE_MAX; i++) {
        yk_alert_queue_add(bar.control, &queue, "problem", "text", NULL);
    }
    ck_assert_int_eq(queued(), YK_MESSAGE_CHANNELS * YK_ALERT_QUEUE_MAX);
    pass(120 * YK_SECOND);
    ck_assert_uint_eq(ended[YK_CHANNEL_MAIL], 5); /* after pauses of 5, 10, 20 and 40 s */
    ck_assert_uint_eq(ended[YK_CHANNEL_WEBHOOK], YK_ALERT_QUEUE_MAX);
}
END_TEST

static void pass_quarter_hours(int count)
{
    for (int i = 0; i < count; i++) {
        bar.now += YK_HOUR / 4;
        pass(2 * YK_SECOND);
    }
}

static void set_results(const char *problem, bool is_unreachable)
{
    for (enum yk_channel channel = 0; channel < YK_MESSAGE_CHANNELS; channel++) {
        results[channel].problem = problem;
        results[channel].is_unreachable = is_unreachable;
    }
}

START_TEST(messages_outlast_three_days_without_a_line_and_say_when_it_began)
{
    for (int restarts = 0; restarts < 2; restarts++) {
        open_site();
        trace_set_zone("Asia/Tokyo");
        set_results("no connection", true);
        fail_and_recover();
        pass(YK_HOUR / 4);
        pass_quarter_hours(100);
        if (restarts) {
            restart();
            set_results("no connection", true);
        }
        pass_quarter_hours(3 * 24 * 4 - 101);
        set_results("HTTP 503", false); /* the days before have used up none of its attempts */
        pass_quarter_hours(2);
        ck_assert_int_eq(queued(), 4);
        set_results("", false);
        pass_quarter_hours(1);
        ck_assert_int_eq(queued(), 0);
        ck_assert_ptr_null(problem());
        for (enum yk_channel channel = 0; channel < YK_MESSAGE_CHANNELS; channel++) {
            size_t count = json_array_size(sent[channel]);

            ck_assert_uint_le(count, 3 * 24 * 4 + 20);
            ck_assert_ptr_null(
                restarts ? NULL
                         : strstr(yk_text_of(json_array_get(sent[channel], 0), "text"), "delayed"));
            MENTIONS(yk_text_of(json_array_get(sent[channel], count - 2), "text"),
                     ") (delayed message: the problem began at 2027-01-15 17:00)");
            MENTIONS(yk_text_of(json_array_get(sent[channel], count - 1), "text"),
                     "resolved: source PC: offline (delayed message: the problem began at "
                     "2027-01-15 17:00, and was over by 2027-01-15 17:00)");
        }
    }
}
END_TEST

START_TEST(a_late_message_names_utc_while_the_zone_is_unknown)
{
    open_site();
    trace_set_zone("Asia/Tokio");
    set_results("no connection", true);
    bar_power("pc", false);
    pass(YK_HOUR / 2);
    MENTIONS(yk_text_of(json_array_get(sent[YK_CHANNEL_MAIL], ended[YK_CHANNEL_MAIL] - 1), "text"),
             "the problem began at 2027-01-15 08:00 UTC)");
}
END_TEST

START_TEST(a_destination_that_stays_unreachable_is_given_up)
{
    open_site();
    set_results("no connection", true);
    bar_power("pc", false);
    pass(NOTICED);
    pass_quarter_hours(4 * 24 * 4);
    ck_assert_uint_eq(ended[YK_CHANNEL_MAIL], YK_ALERT_UNREACHED_MAX);
    MENTIONS(problem(), "(1 dropped)");
}
END_TEST

/* Lets minutes pass in which each attempt has another problem than the one before. */
static void fail_in_turns(int minutes, bool is_unsent)
{
    for (int i = 0; i < minutes; i++) {
        set_results(ended[YK_CHANNEL_MAIL] % 2 == 0 ? "unknown name" : "timeout", true);
        results[YK_CHANNEL_WEBHOOK].is_unsent = results[YK_CHANNEL_MAIL].is_unsent = is_unsent;
        bar.now += 59 * YK_SECOND;
        pass(2 * YK_SECOND);
    }
}

START_TEST(an_attempt_that_sent_nothing_is_repeated_each_minute_without_more_log_lines)
{
    unsigned logged[2];

    for (int is_unsent = 0; is_unsent < 2; is_unsent++) {
        open_site();
        results[YK_CHANNEL_WEBHOOK].problem = results[YK_CHANNEL_MAIL].problem = NULL;
        bar_power("pc", false);
        pass(NOTICED);
        bar.logged = 0;
        fail_in_turns(300, is_unsent);
        logged[is_unsent] = bar.logged;
        for (enum yk_channel channel = 0; channel < YK_MESSAGE_CHANNELS; channel++) {
            ck_assert(is_unsent ? ended[channel] >= 290 : ended[channel] <= 30);
        }
    }
    ck_assert_uint_le(logged[true], logged[false]);
    set_results("", false);
    pass(61 * YK_SECOND);
    ck_assert_int_eq(queued(), 0);
    ck_assert_ptr_null(problem());
}
END_TEST

START_TEST(attempts_that_sent_nothing_also_end_after_three_days)
{
    open_site();
    fail_in_turns(1, true);
    bar_power("pc", false);
    fail_in_turns(3 * 24 * 60, true);
    ck_assert_int_eq(queued(), YK_MESSAGE_CHANNELS);
    fail_in_turns(6 * 60, true);
    ck_assert_int_eq(queued(), 0);
    MENTIONS(problem(), "(1 dropped)");
}
END_TEST

START_TEST(messages_are_sent_once_without_a_database)
{
    for (int is_open = 0; is_open < 2; is_open++) {
        struct yk_alert_queue queue = {0};

        open_site();
        bar.disk_problem = "the disk is full";
        if (!is_open) {
            restart();
        }
        yk_alert_queue_add(bar.control, &queue, "sample", "text", NULL);
        pass(3 * YK_SECOND);
        EVENTS(YK_CHANNEL_WEBHOOK, "sample");
        EVENTS(YK_CHANNEL_MAIL, "sample");
        bar.disk_problem = "";
        pass(SETTLED);
        EVENTS(YK_CHANNEL_MAIL, "sample");
        restart();
        pass(SETTLED);
        EVENTS(YK_CHANNEL_MAIL, "");
    }
}
END_TEST

START_TEST(the_messages_of_a_channel_that_was_turned_off_are_dropped)
{
    open_site();
    results[YK_CHANNEL_WEBHOOK].problem = results[YK_CHANNEL_MAIL].problem = NULL;
    bar_power("pc", false);
    pass(NOTICED);
    bar.lacks_webhook = true;
    restart();
    pass(SETTLED);
    EVENTS(YK_CHANNEL_MAIL, "problem");
    bar.lacks_webhook = false;
    restart();
    pass(SETTLED);
    EVENTS(YK_CHANNEL_WEBHOOK, "");
}
END_TEST

START_TEST(a_test_has_a_result_for_each_channel_also_if_one_stalls)
{
    open_site();
    results[YK_CHANNEL_WEBHOOK].receipt = "it has arrived";
    results[YK_CHANNEL_MAIL].problem = NULL;

    uint64_t ticket = bar_call("root POST /alerts/test");
    yk_time start = bar.now;

    pass(YK_SECOND);

    const json_t *answer = bar_wait(ticket);
    const json_t *channels = json_object_get(answer, "channels");

    ck_assert_uint_lt(bar.now - start, 30 * YK_SECOND);
    ck_assert(!yk_flag_of(answer, "delivered"));
    MENTIONS(yk_text_of(answer, "text"), "alerts.mail: no result within 25 s");
    ck_assert_str_eq(trace_members(channels, "channel"), "webhook mail");
    ck_assert(yk_flag_of(json_array_get(channels, 0), "delivered"));
    ck_assert_str_eq(yk_text_of(json_array_get(channels, 0), "text"), "it has arrived");
    results[YK_CHANNEL_MAIL].problem = "";
    pass(YK_SECOND);
    ticket = bar_call("root POST /alerts/test");
    pass(YK_SECOND);
    ck_assert(yk_flag_of(bar_wait(ticket), "delivered"));
    EVENTS(YK_CHANNEL_MAIL, "test test");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_stalled_channel_neither_blocks_nor_repeats_the_other,
        the_note_names_each_channel_that_fails_until_it_works,
        a_mail_that_some_recipients_have_is_reported_and_not_repeated,
        a_flood_of_messages_does_not_repeat_a_rejected_login_more_often,
        messages_outlast_three_days_without_a_line_and_say_when_it_began,
        a_late_message_names_utc_while_the_zone_is_unknown,
        a_destination_that_stays_unreachable_is_given_up,
        an_attempt_that_sent_nothing_is_repeated_each_minute_without_more_log_lines,
        attempts_that_sent_nothing_also_end_after_three_days,
        messages_are_sent_once_without_a_database,
        the_messages_of_a_channel_that_was_turned_off_are_dropped,
        a_test_has_a_result_for_each_channel_also_if_one_stalls,
        NULL};

    return suite_main("control delivery", tests);
}

/* The heartbeat is sent only while the server could raise an alert. */
#include "unit/alert_trace.h"

#define SET "root PUT /alerts/heartbeat {'url':'https://ping.example/s3cret'}"
#define TEST "root POST /alerts/test {'channel':'heartbeat'}"

static unsigned beats, beats_ended, mails, mails_ended;
static const char *service_problem; /* NULL: it hangs */
static struct yk_post_result mail_result;

static void on_beat(void)
{
    ck_assert_uint_eq(beats++, beats_ended);
}

static void on_mail(json_t *message)
{
    (void)message;
    mails++;
}

static void live(yk_time time)
{
    for (yk_time until = bar.now + time; bar.now < until; pass(YK_SECOND)) {
        if (beats_ended < beats && service_problem != NULL) {
            beats_ended++;
            bar_step((struct yk_control_input){
                .kind = YK_CONTROL_POSTED,
                .as.posted = {YK_CHANNEL_HEARTBEAT, service_problem, "a receipt"}});
        }
        for (; mails_ended < mails; mails_ended++) {
            bar_step(
                (struct yk_control_input){.kind = YK_CONTROL_POSTED, .as.posted = mail_result});
        }
    }
}

static unsigned beats_in(yk_time time)
{
    unsigned before = beats;

    live(time);
    return beats - before;
}

static const char *notes_of(const char *account)
{
    json_t *notes = yk_control_notes(bar.control, account);

    trace_members(notes, "text");
    json_decref(notes);
    return trace;
}

static const char *test_result(void)
{
    uint64_t ticket = bar_call(TEST);

    live(2 * YK_SECOND);
    return yk_text_of(json_array_get(json_object_get(bar_wait(ticket), "channels"), 0), "text");
}

static void expect_silence(const char *reason)
{
    ck_assert_uint_eq(beats_in(3 * MINUTE), 0);
    MENTIONS(notes_of("root"), reason);
    MENTIONS(test_result(), reason);
    ck_assert_ptr_null(strstr(notes_of("marc"), "heartbeat"));
}

static void expect_beats(void)
{
    live(20 * YK_SECOND);
    ck_assert_uint_eq(beats_in(3 * MINUTE), 3);
    ck_assert_ptr_null(strstr(notes_of("root"), "heartbeat"));
}

static void open_beating_site(void)
{
    open_site();
    beats = beats_ended = mails = mails_ended = 0;
    service_problem = "";
    mail_result = (struct yk_post_result){.channel = YK_CHANNEL_MAIL, .problem = ""};
    bar.on_beat = on_beat;
    bar.on_mail = on_mail;
    bar_control(true);
    ck_assert_uint_eq(beats_in(3 * MINUTE), 0);
    CALL(SET, "ok");
    live(2 * YK_SECOND);
    ck_assert_uint_eq(beats, 1);
}

START_TEST(it_beats_each_minute_until_it_is_removed)
{
    open_beating_site();
    expect_beats();
    CALL("marc PUT /alerts/heartbeat {'url':'https://other.example/'}", "403 forbidden");
    CALL("root PUT /alerts/heartbeat {'url':'ping.example'}", "400 syntax");
    CALL("root PUT /alerts/heartbeat {'expect':{'host':'other.example'}}", "409 changed");
    expect_beats();
    CALL("root DELETE /alerts/heartbeat", "ok");
    ck_assert_uint_eq(beats_in(3 * MINUTE), 0);
    CALL(TEST, "404 unknown");
    MENTIONS(json_string_value(trace_get("root PUT /alerts/heartbeat {}", "text")), "url: missing");
}
END_TEST

START_TEST(a_server_that_keeps_restarting_is_silent)
{
    open_beating_site();
    for (int i = 0; i < 3; i++) {
        bar_control(true);
        beats_ended = beats;
        ck_assert_uint_eq(beats_in(110 * YK_SECOND), 0);
        MENTIONS(test_result(), "started less than two minutes ago");
    }
    expect_beats();
}
END_TEST

START_TEST(it_needs_one_device_unless_none_is_known)
{
    open_beating_site();
    for (size_t i = 1; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, false);
    }
    expect_beats();
    bar_power("tv-1", false);
    live(NOTICED);
    expect_silence("no device is online");
    bar_node("news")->driver = YK_REPORT_ERROR;
    bar_node("news")->fault = YK_FAULT_DEVICE_OFFLINE;
    bar_power("news", true); /* only the agent of an appliance */
    live(NOTICED);
    expect_silence("no device is online");
    bar_power("news", false);
    bar_power("pc", true);
    expect_beats();
    bar_power("pc", false);
    json_object_del(json_object_get(bar.disk, "records"), "devices");
    bar_control(true);
    live(2 * MINUTE);
    expect_beats();
}
END_TEST

START_TEST(a_database_that_fails_or_hangs_stops_it)
{
    for (int hangs = 0; hangs < 2; hangs++) {
        open_beating_site();
        bar.disk_problem = hangs ? "" : "the disk is full";
        bar.disk_time = hangs ? 4 * MINUTE : bar.disk_time;
        CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved");
        live(20 * YK_SECOND);
        expect_silence("the database");
        bar.disk_problem = "";
        bar.disk_time = YK_MS;
        live(MINUTE);
        expect_beats();
    }
}
END_TEST

START_TEST(a_failing_channel_stops_it_but_a_rejected_recipient_does_not)
{
    open_beating_site();
    webhook_problem = "it is down";
    bar_power("pc", false);
    live(NOTICED);
    expect_silence("did not reach the webhook");
    webhook_problem = "";
    live(5 * MINUTE);
    expect_beats();
    mail_result.problem = "it is down";
    bar_power("news", false);
    live(NOTICED);
    expect_silence("not sent by mail");
    mail_result.is_partial = true;
    live(5 * MINUTE);
    expect_beats();
    MENTIONS(notes_of("root"), "not delivered to every recipient");
}
END_TEST

START_TEST(a_failing_service_is_a_note_and_few_lines_of_the_log)
{
    open_beating_site();

    unsigned lines = bar.logged;

    for (int i = 0; i < 20; i++) {
        service_problem = i % 3 == 0 ? "" : i % 3 == 1 ? "HTTP 500" : "HTTP 502";
        ck_assert_uint_eq(beats_in(MINUTE), 1);
        ck_assert_int_eq(strstr(notes_of("root"), "HTTP") != NULL, i % 3 != 0);
    }
    ck_assert_uint_eq(bar.logged - lines, 1);
    ck_assert(json_is_null(trace_get("root GET /alerts", "problem")));
    POSTED("");
}
END_TEST

START_TEST(a_service_that_hangs_delays_no_alert_and_no_switch)
{
    open_beating_site();
    live(2 * YK_SECOND);
    service_problem = NULL;
    ck_assert_uint_eq(beats_in(3 * MINUTE), 1);
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved");
    bar_power("pc", false);
    live(NOTICED);
    POSTED("problem offline pc / ");
    CALL(SET, "ok");
    service_problem = "the old URL has failed";
    ck_assert_uint_eq(beats_in(YK_SECOND), 1);
    ck_assert_ptr_null(strstr(notes_of("root"), "old URL"));
}
END_TEST

START_TEST(only_its_own_test_sends_a_beat_and_it_needs_no_other_channel)
{
    open_beating_site();

    uint64_t ticket = bar_call("root POST /alerts/test");

    ck_assert_uint_eq(beats_in(2 * YK_SECOND), 0);
    ck_assert_str_eq(trace_members(json_object_get(bar_wait(ticket), "channels"), "channel"),
                     "webhook mail");
    bar.lacks_webhook = true;
    bar.on_mail = NULL;
    bar_control(true);
    live(2 * MINUTE);
    expect_beats();
    ck_assert_str_eq(test_result(), "a receipt");
    service_problem = "HTTP 404";
    ck_assert_str_eq(test_result(), "HTTP 404");
    ck_assert(!json_is_true(trace_get("root GET /alerts", "configured")));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {it_beats_each_minute_until_it_is_removed,
                                  a_server_that_keeps_restarting_is_silent,
                                  it_needs_one_device_unless_none_is_known,
                                  a_database_that_fails_or_hangs_stops_it,
                                  a_failing_channel_stops_it_but_a_rejected_recipient_does_not,
                                  a_failing_service_is_a_note_and_few_lines_of_the_log,
                                  a_service_that_hangs_delays_no_alert_and_no_switch,
                                  only_its_own_test_sends_a_beat_and_it_needs_no_other_channel,
                                  NULL};

    return suite_main("control heartbeat", tests);
}

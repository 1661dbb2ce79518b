/* A presentation's time limits, and its independence of the store. tests/control/presenting.py has
 * the rest. */
#include "control/core/model/laptop_link.h"
#include "control/core/model/state.h"
#include "unit/control_trace.h"

static char presenter[32];
static json_int_t number;

static void report(const char *source, struct yk_laptop_report what)
{
    what.source = yk_id_from(source);
    what.presentation = number;
    bar_step(
        (struct yk_control_input){.kind = YK_CONTROL_LAPTOP_REPORT, .as.laptop_report = &what});
}

static void start(void)
{
    trace_open();
    CALL("root PUT /accounts/anna {'password':'a long password'}", "ok");
    CALL("session=none POST /session {'name':'anna','password':'a long password'}", "ok");
    yk_append(strcpy(presenter, "session=a"), sizeof presenter, "", "%zu",
              json_array_size(bar.answers));
    bar_pass(20 * YK_SECOND); /* until the devices' numbers are saved */
    report("pc", (struct yk_laptop_report){.kind = YK_LAPTOP_CONNECTED});
    number = yk_integer_of(bar_wait(bar_call("%s POST /sources/pc/presentation", presenter)),
                           "presentation");
    ck_assert_int_gt(number, 0);
}

static uint64_t begin_batch(void)
{
    return bar_call("%s PUT /sources/pc/presentation/%lld {'offset':'0'}", presenter, number);
}

/* The batch must have its answer by now. */
static const char *outcome_of(uint64_t ticket)
{
    const json_t *answer = json_array_get(bar.answers, ticket - 1);
    const char *reason = yk_text_of(json_object_get(answer, "ended"), "reason");

    return reason != NULL ? reason : trace_answer(answer);
}

static const char *batch_after(unsigned seconds, size_t unread, size_t written)
{
    bar_pass(seconds * YK_SECOND);

    uint64_t ticket = begin_batch();

    report("pc", (struct yk_laptop_report){
                     .kind = YK_LAPTOP_WRITTEN, .unread = unread, .written = written});
    return outcome_of(ticket);
}

START_TEST(a_slow_link_or_encoder_makes_progress_but_an_empty_batch_does_not)
{
    start();
    ck_assert_str_eq(batch_after(5, 0, 100), "ok");
    ck_assert_str_eq(batch_after(5, 99, 100), "ok");
    ck_assert_str_eq(batch_after(5, 0, 0), "ok");
    ck_assert_str_eq(batch_after(2, 0, 100), "silent");
}
END_TEST

START_TEST(batches_save_only_their_session_and_do_not_wait_for_the_store)
{
    start();
    bar_pass(YK_SECOND);

    json_t *before = json_deep_copy(bar.disk);
    unsigned saves = 0;

    for (unsigned seconds = 0; seconds < 11 * 60; seconds += 5) {
        ck_assert_str_eq(batch_after(seconds > 0 ? 5 : 0, 0, 1), "ok");
        saves += !json_equal(before, bar.disk);
        json_object_set_new(
            json_object_get(before, "records"), "sessions",
            json_deep_copy(json_object_get(json_object_get(bar.disk, "records"), "sessions")));
    }
    ck_assert_uint_eq(saves, 1); /* a used session is saved every ten minutes */
    ck_assert(json_equal(before, bar.disk));
    json_decref(before);
    bar.disk_time = YK_HOUR;
    bar_call("root PUT /rooms/Den {}");
    bar_call("%s PUT /locks {'screens':['tv-1']}", presenter);
    ck_assert_str_eq(batch_after(1, 0, 1), "ok");
}
END_TEST

static void shorten_session(void)
{
    yk_record_limit(bar.control,
                    json_object_iter_value(json_object_iter(yk_records(bar.control, "sessions"))),
                    2500);
}

START_TEST(a_batch_extends_its_session)
{
    start();
    shorten_session();
    ck_assert_str_eq(batch_after(2, 0, 1), "ok");
    ck_assert_str_eq(batch_after(5, 0, 1), "ok");
}
END_TEST

START_TEST(it_ends_when_its_session_expires)
{
    start();
    shorten_session();
    bar_pass(2 * YK_SECOND);
    bar.disk_time = YK_HOUR;
    ck_assert_str_eq(batch_after(1, 0, 1), "signed-out");
}
END_TEST

START_TEST(a_lost_encoder_answers_the_batch_in_progress)
{
    start();
    CALL("anna GET /events", "ok");
    report("unheard", (struct yk_laptop_report){.kind = YK_LAPTOP_CONNECTED});
    report("unheard", (struct yk_laptop_report){.kind = YK_LAPTOP_DISCONNECTED});

    uint64_t ticket = begin_batch();

    ck_assert_str_eq(outcome_of(begin_batch()), "429 wait");
    report("pc", (struct yk_laptop_report){.kind = YK_LAPTOP_DISCONNECTED});
    ck_assert_str_eq(outcome_of(ticket), "encoder-failed");
}
END_TEST

START_TEST(old_presentations_are_forgotten)
{
    start();
    for (unsigned i = 0; i <= 64; i++) {
        CALL("root DELETE /sources/pc/presentation", "ok");
        ck_assert_str_eq(outcome_of(begin_batch()), "stopped");
        CALL("root POST /sources/pc/presentation", "ok");
    }
    ck_assert_str_eq(outcome_of(begin_batch()), "unknown");
}
END_TEST

static const char *resume_after(unsigned seconds)
{
    bar_pass(seconds * YK_SECOND);
    return trace_answer(
        bar_wait(bar_call("%s POST /sources/pc/presentation {'resume':%lld}", presenter, number)));
}

START_TEST(repeated_requests_do_not_extend_the_time_to_resume)
{
    start();
    ck_assert_str_eq(resume_after(1), "429 wait");
    report("pc", (struct yk_laptop_report){.kind = YK_LAPTOP_ENDED, .end = YK_ENDED_SILENT});
    ck_assert_str_eq(resume_after(10), "ok");
    ck_assert_str_eq(resume_after(19), "ok");
    ck_assert_str_eq(resume_after(2), "409 changed");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_slow_link_or_encoder_makes_progress_but_an_empty_batch_does_not,
                                  batches_save_only_their_session_and_do_not_wait_for_the_store,
                                  a_batch_extends_its_session,
                                  it_ends_when_its_session_expires,
                                  a_lost_encoder_answers_the_batch_in_progress,
                                  old_presentations_are_forgotten,
                                  repeated_requests_do_not_extend_the_time_to_resume,
                                  NULL};

    return suite_main("control presentations", tests);
}

/* The recovery code, and when the boxes get sealed copies. */
#include "control/core/model/boxes.h"
#include "control/core/model/recovery.h"
#include "unit/alert_trace.h"

#define BOX "box-7kq2m9xd"
#define OTHER_CODE "7KQ2-M9XD-4TFB-0123-4567-89AB"

/* The site's one box. */
static struct {
    uint64_t job; /* that has not ended; 0: none */
    enum yk_box_verb verb;
    bool refuses, runs_control, lies;
    json_int_t counter; /* of its copy */
    unsigned copies;    /* that it has received */
} box;

static json_t *on_disk(const char *table)
{
    return yk_object_in(yk_object_in(bar.disk, "records"), table);
}

static void on_errand(const struct yk_box_job *job)
{
    box.job = job->number;
    box.verb = job->request.verb;
}

static void ignore(const struct yk_box_job *job)
{
    (void)job;
}

static void end_errand(void)
{
    static struct yk_box_results results;
    struct yk_box_result *result = &results.peers[0];

    results = (struct yk_box_results){.number = box.job};
    box.job = 0;
    *result = (struct yk_box_result){YK_BOX_REFUSED, {.error = "request: not known"}};
    if (box.verb == YK_BOX_REKEY && !box.refuses) {
        *result = (struct yk_box_result){.outcome = YK_BOX_DONE};
    }
    if (box.verb == YK_BOX_KEEP && !box.refuses) {
        *result = (struct yk_box_result){
            YK_BOX_DONE,
            {.result = json_pack("{s:I, s:b}", "previous", box.lies ? INT64_MAX : box.counter,
                                 "runs_control", box.runs_control)}};
        box.counter = yk_integer_of(json_object_get(on_disk(YK_RECOVERY_COPY), YK_RECOVERY_SEALED),
                                    "counter");
        box.copies++;
    }
    bar_step((struct yk_control_input){.kind = YK_CONTROL_BOX_RESULTS, .as.box_results = &results});
    json_decref(result->reply.result);
}

static void run(unsigned seconds)
{
    for (unsigned i = 0; i < seconds; i++) {
        pass(YK_SECOND);
        if (box.job != 0) {
            end_errand();
        }
    }
}

static void restart(void)
{
    box.job = 0;
    posts_ended = json_array_size(posts);
    bar_control(true);
    run(20);
}

static void open_with_box(void)
{
    memset(&box, 0, sizeof box);
    open_site();
    CALL("root PUT /accounts/boss {'role':'admin','password':'secret'}", "ok");
    json_object_set_new(on_disk("boxes"), BOX,
                        json_pack("{s:b, s:s}", "adopted", true, "address", "10.0.0.9"));
    bar.on_box_errand = on_errand;
    bar.on_box_request = ignore;
    restart();
}

static const char *draft(void)
{
    return json_string_value(trace_get("boss POST /recovery-code {'password':'secret'}", "code"));
}

static const char *make_code(void)
{
    const char *code = draft();

    ANSWER(bar_call("boss PUT /recovery-code {'code':'%s'}", code), "ok");
    return code;
}

static uint64_t sign_in(const char *code)
{
    return bar_call("session=none POST /session {'recovery_code':'%s'}", code);
}

static const json_t *status(void)
{
    return json_object_get(trace_get("boss GET /state", "boxes"), "recovery");
}

START_TEST(a_code_counts_once_it_is_confirmed_also_after_a_power_cut)
{
    open_with_box();
    ck_assert_ptr_nonnull(strstr(yk_text_of(status(), "notice"), "no recovery code"));
    CALL("boss POST /recovery-code {'password':'wrong'}", "403 forbidden");
    CALL("marc POST /recovery-code {'password':'secret'}", "403 forbidden");
    CALL("boss PUT /recovery-code {'code':'" OTHER_CODE "'}", "403 forbidden");

    const char *old = make_code(), *unseen = draft(), *new = draft();

    ck_assert_ptr_null(yk_text_of(status(), "notice"));
    ANSWER(sign_in(new), "401 sign-in");
    ANSWER(sign_in(old), "ok");
    restart();
    ANSWER(bar_call("boss PUT /recovery-code {'code':'%s'}", unseen), "403 forbidden");
    ANSWER(bar_call("boss PUT /recovery-code {'code':'%s'}", new), "ok");
    ANSWER(bar_call("boss PUT /recovery-code {'code':'%s'}", new), "ok");
    ANSWER(bar_call("boss PUT /recovery-code {'code':'%s'}", old), "403 forbidden");
    ANSWER(sign_in(new), "ok");
}
END_TEST

START_TEST(a_code_signs_in_once_with_an_alert_and_within_the_limit)
{
    open_with_box();

    const char *code = make_code();

    bar.disk_problem = "disk full";
    ANSWER(sign_in(code), "503 database");
    bar.disk_problem = "";

    uint64_t session = sign_in(code);

    ck_assert(yk_flag_of(bar_wait(session), "rescued"));
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "summary"),
                     "the recovery code was used to sign in as admin");
    ANSWER(bar_call("session=a%u PUT /accounts/admin {'password':'new'}", (unsigned)session), "ok");
    run(2);
    restart();
    run(20);
    POSTED("problem server-rescue  / ");
    ck_assert_str_eq(yk_text_of(status(), "state"), "used");
    ck_assert_ptr_nonnull(strstr(yk_text_of(bar_wait(sign_in(code)), "text"), "once already"));

    code = make_code();
    ANSWER(sign_in("7KQ2"), "400 syntax");
    for (int i = 0; i < 4; i++) {
        ANSWER(sign_in(OTHER_CODE), "401 sign-in");
    }
    ANSWER(sign_in(code), "429 wait");
    run(31);
    ANSWER(sign_in(code), "ok");
}
END_TEST

START_TEST(the_alert_is_sent_before_any_edit_can_prevent_it)
{
    for (int has_just_started = 0; has_just_started < 2; has_just_started++) {
        open_with_box();

        const char *code = make_code();

        if (has_just_started) {
            bar_control(true);
        }
        ANSWER(sign_in(code), "ok");
        CALL("root PUT /site {'name':'Any edit'}", "ok");
        POSTED("problem server-rescue  / ");
    }
}
END_TEST

START_TEST(admin_settings_tiles_and_locks_are_edits_and_other_switches_wait)
{
    static const struct {
        const char *call;
        bool is_edit;
    } steps[] = {
        {"POST /switch {'screens':['tv-1'],'set':{'rotate':90}}", true},
        {"POST /switch {'screens':['tv-1'],'set':{'volume':9}}", false},
        {"POST /switch {'screens':['tv-1'],'set':{'fallback':'sat'}}", true},
        {"POST /switch {'screens':['tv-1'],'set':{'rotate':null}}", true},
        {"POST /switch {'screens':['tv-1','tv-2'],'source':'sat','wall':'1x2'}", true},
        {"POST /switch {'screens':['tv-2','tv-1'],'source':'sat','wall':'1x2'}", true},
        {"POST /switch {'screens':['tv-1','tv-2'],'source':'sat'}", true},
        {"POST /switch {'screens':['tv-1'],'source':null}", false},
        {"PUT /locks {'screens':['tv-1'],'minutes':120}", true},
    };

    open_with_box();
    make_code();
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        restart();
        box.copies = 0;
        bar_wait(bar_call("root %s", steps[i].call));
        run(2);
        ck_assert_msg(yk_flag_of(status(), "is_current") != steps[i].is_edit, "%s", steps[i].call);
        run(40);
        ck_assert_uint_eq(box.copies, steps[i].is_edit);
        run(steps[i].is_edit ? 0 : 3500);
        ck_assert_uint_eq(box.copies, 1);
    }
    run(3600);
    ck_assert_uint_eq(box.copies, 1);
}
END_TEST

START_TEST(edits_are_sealed_and_switches_are_not)
{
    open_with_box();
    ck_assert_uint_eq(box.copies, 0);
    make_code();
    run(5);
    ck_assert_uint_eq(box.copies, 1);
    ck_assert(yk_flag_of(status(), "is_current"));
    CALL(SWITCH("marc", "tv-1", "sat"), "tv-1>sat saved");
    run(120);
    ck_assert_uint_eq(box.copies, 1);

    CALL("root PUT /rooms/Patio {'screens':['patio']}", "ok");
    CALL("root PUT /site {'name':'Inn'}", "ok");
    ck_assert(!yk_flag_of(status(), "is_current"));
    run(40);
    ck_assert_uint_eq(box.copies, 2);
    CALL("root PUT /site {'name':'Before the power cut'}", "ok");
    restart();
    ck_assert_uint_eq(box.copies, 3);
    ck_assert(yk_flag_of(status(), "is_current"));

    CALL("root PUT /screens/tv-1 {'name':'By the door'}", "ok");
    run(40);
    CALL("root PUT /screens/tv-1 {'note':'Loose cable'}", "ok");
    run(40);
    ck_assert_uint_eq(box.copies, 5);
}
END_TEST

START_TEST(no_pending_copy_gets_a_higher_counter_than_a_download)
{
    open_with_box();
    make_code();
    run(5);
    CALL(SWITCH("marc", "tv-1", "sat"), "tv-1>sat saved");
    run(5);
    CALL("root PUT /site {'name':'Inn'}", "ok");
    CALL("boss POST /backup {'password':'secret'}", "ok");
    run(1);
    ck_assert_uint_eq(box.copies, 2);
    CALL("boss POST /backup {'password':'secret'}", "ok");
    run(3600);
    ck_assert_uint_eq(box.copies, 2);
}
END_TEST

START_TEST(the_counter_passes_that_of_a_newer_copy_and_no_box_can_exhaust_it)
{
    open_with_box();
    make_code();
    run(5);

    json_int_t ahead = box.counter += 1000000; /* sealed while the clock was ahead */

    restart();
    ck_assert_int_gt(box.counter, ahead);
    box.lies = true;
    box.copies = 0;
    restart();
    run(120);
    ck_assert_uint_eq(box.copies, 2);
    ck_assert_int_lt(box.counter, ahead + (INT64_C(1) << 33));
}
END_TEST

START_TEST(a_site_without_another_holder_is_reminded_to_download_a_backup)
{
    open_with_box();
    box.refuses = true;
    make_code();
    run(5);
    ck_assert_int_eq(yk_integer_of(status(), "holders"), 0);
    ck_assert_str_eq(trace_members(json_object_get(status(), "missing"), "problem"),
                     "request: not known");
    ck_assert(yk_flag_of(status(), "needs_backup"));

    box.refuses = false;
    box.runs_control = true;
    restart();
    ck_assert_int_eq(yk_integer_of(status(), "holders"), 1);
    ck_assert_ptr_nonnull(strstr(yk_text_of(status(), "notice"), "download a backup"));
    CALL("boss POST /backup {'password':'secret'}", "ok");
    ck_assert_ptr_null(yk_text_of(status(), "notice"));
    bar_step_clock(INT64_C(31) * 86400);
    ck_assert_ptr_nonnull(yk_text_of(status(), "notice"));
}
END_TEST

START_TEST(a_box_that_refuses_its_new_key_keeps_the_old_one_and_is_named)
{
    static const char old[] = "5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a";

    open_with_box();
    json_object_set_new(on_disk(YK_BOX_SECRETS), "site", json_pack("{s:s}", "secret", old));
    json_object_set_new(on_disk("box_nodes"), "tv-1", json_pack("{s:s}", "box", BOX));
    restart();
    make_code();
    box.refuses = true;
    for (int press = 0; press < 2; press++) {
        CALL("boss POST /key-rotation {'lost':true}", press == 0 ? "ok" : "409 in-use");
        run(5);

        const json_t *boxes = trace_get("boss GET /state", "boxes");

        ck_assert_str_eq(
            yk_text_of(json_array_get(json_object_get(boxes, "adopted"), 0), "unlocked"), "failed");
        ck_assert_str_eq(yk_text_of(json_object_get(boxes, "key_rotation"), "state"), "failed");
        ck_assert_str_eq(yk_text_of(status(), "state"), "discarded");
        ck_assert_str_eq(yk_box_old_secret(bar.control, BOX).hex, old);
        ck_assert_str_ne(yk_boxes_secret(bar.control).hex, old);
    }
    box.refuses = false;
    restart();
    ck_assert_str_eq(yk_box_old_secret(bar.control, BOX).hex, "");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_code_counts_once_it_is_confirmed_also_after_a_power_cut,
        a_code_signs_in_once_with_an_alert_and_within_the_limit,
        the_alert_is_sent_before_any_edit_can_prevent_it,
        admin_settings_tiles_and_locks_are_edits_and_other_switches_wait,
        edits_are_sealed_and_switches_are_not,
        no_pending_copy_gets_a_higher_counter_than_a_download,
        the_counter_passes_that_of_a_newer_copy_and_no_box_can_exhaust_it,
        a_site_without_another_holder_is_reminded_to_download_a_backup,
        a_box_that_refuses_its_new_key_keeps_the_old_one_and_is_named,
        NULL,
    };

    return suite_main("control recovery", tests);
}

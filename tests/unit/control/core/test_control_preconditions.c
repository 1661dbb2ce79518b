/* The member `expect` of a PUT. */
#include "unit/schedule_trace.h"

#define MAIL "/alerts/mail {'host':'smtp.example','from':'a@b.example','to':['c@d.example']}"
#define EXCEPTION "/exceptions/2027-02-01"

static void open_site(void)
{
    trace_open_venue();
    trace_add_schedules();
    CALL("root PUT /walls/Main {'layout':'1x2','screens':['tv-1','tv-2']}", "ok");
    CALL("root PUT /alerts/webhook {'url':'https://chat.example/s3cret'}", "ok");
    CALL("root PUT " MAIL, "ok");
    CALL("root PUT " EXCEPTION " {'name':'Final','changes':[{'schedule':'open','times':[]}]}",
         "ok");
}

START_TEST(of_two_saves_in_the_same_instant_the_second_is_refused)
{
    static const struct {
        const char *path, *member, *before, *first, *second;
    } edits[] = {
        {"/schedules/close", "times", "['01:00']", "['01:15']", "['01:30']"},
        {"/salvos/Open", "place", "null", "1", "2"},
        {"/rooms/Bar", "sources", "[]", "['sat']", "['news']"},
        {"/walls/Main", "screens", "['tv-1','tv-2']", "['tv-2','tv-1']", "['tv-1','tv-10']"},
        {"/accounts/anna", "role", "'operator'", "'staff'", "'viewer'"},
        {"/screens/tv-1", "name", "'TV 1'", "'Left'", "'Right'"},
        {"/sources/sat", "note", "null", "'Rovers'", "'United'"},
        {"/site", "wait_for_screen", "false", "true", "false"},
        {"/alerts/webhook", "format", "'json'", "'slack'", "'ntfy'"},
        {"/alerts/mail", "host", "'smtp.example'", "'a.example'", "'b.example'"},
        {EXCEPTION, "name", "'Final'", "'Cup'", "'Derby'"},
    };

    open_site();
    bar.disk_time = YK_SECOND;
    for (size_t i = 0; i < sizeof edits / sizeof *edits; i++) {
        const char *member = edits[i].member;
        uint64_t first = bar_call("root PUT %s {'%s':%s,'expect':{'%s':%s}}", edits[i].path, member,
                                  edits[i].first, member, edits[i].before);
        uint64_t second = bar_call("root PUT %s {'%s':%s,'expect':{'%s':%s}}", edits[i].path,
                                   member, edits[i].second, member, edits[i].before);

        ck_assert_msg(yk_text_is(trace_answer(bar_wait(first)), "ok"), "%s", edits[i].path);
        ANSWER(second, "409 changed");
        ck_assert_str_eq(yk_text_of(bar_wait(second), "field"), member);
        ANSWER(bar_call("root PUT %s {'%s':%s,'expect':{'%s':%s}}", edits[i].path, member,
                        edits[i].second, member, edits[i].first),
               "ok");
    }
}
END_TEST

START_TEST(a_refusal_has_the_current_values_and_other_members_do_not_count)
{
    open_site();
    CALL("marc PUT /schedules/close {'times':['23:45']}", "ok");

    const json_t *current = trace_get(
        "root PUT /schedules/close {'times':['23:30'],'expect':{'times':['01:00']}}", "current");

    ck_assert_str_eq(trace_members(json_object_get(current, "times"), NULL), "23:45");
    CALL("root PUT /schedules/close {'enabled':false,'expect':{'enabled':true}}", "ok");
    ck_assert_str_eq(trace_members(SCHEDULE("close", "times"), NULL), "23:45");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "text"), "schedule close: enabled");
    current = trace_get("root PUT /alerts/webhook {'expect':{'host':null}}", "current");
    ck_assert_str_eq(yk_text_of(current, "host"), "chat.example");
    ck_assert_ptr_null(json_object_get(current, "url"));
    CALL("root PUT /rooms/Bar {'expect':[]}", "400 syntax");
}
END_TEST

START_TEST(nothing_that_was_deleted_returns)
{
    static const char *const edits[][2] = {
        {"/schedules/close", "'salvo':'Close','times':['01:00'],'days':['mon']"},
        {"/salvos/Close", "'lines':[{'screen':'tv-1','source':'sat'}]"},
        {"/walls/Main", "'layout':'1x2','screens':['tv-1','tv-2']"},
        {"/rooms/Bar", "'place':1"},
        {"/accounts/anna", "'role':'staff'"},
    };

    open_site();
    for (size_t i = 0; i < sizeof edits / sizeof *edits; i++) {
        bar_call("root DELETE %s", edits[i][0]);
        ANSWER(bar_call("root PUT %s {%s,'expect':{}}", edits[i][0], edits[i][1]), "404 unknown");
        ANSWER(bar_call("root GET %s", edits[i][0]), "404 unknown");
        ANSWER(bar_call("root PUT %s {%s}", edits[i][0], edits[i][1]), "ok");
    }
}
END_TEST

START_TEST(it_reveals_nothing_that_the_caller_cannot_read)
{
    open_site();
    CALL("root PUT /salvos/Patio {'lines':[{'screen':'patio','source':'sat'}]}", "ok");
    CALL("anna PUT /salvos/Patio {'ask':true,'expect':{'ask':true}}", "404 unknown");
    CALL("anna PUT /accounts/marc {'expect':{'role':'admin'}}", "404 unknown");
    CALL("anna PUT /screens/patio {'note':'a','expect':{'note':'b'}}", "404 unknown");
    CALL("marc PUT /alerts/mail {'expect':{'host':null}}", "403 forbidden");
}
END_TEST

START_TEST(it_is_checked_again_after_a_password_was_hashed)
{
    open_site();

    uint64_t slow = bar_call("root PUT /accounts/anna {'role':'staff','password':'a long one',"
                             "'expect':{}}");

    CALL("root DELETE /accounts/anna", "ok");
    bar_wait(slow);
    CALL("root GET /accounts/anna", "404 unknown");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {of_two_saves_in_the_same_instant_the_second_is_refused,
                                  a_refusal_has_the_current_values_and_other_members_do_not_count,
                                  nothing_that_was_deleted_returns,
                                  it_reveals_nothing_that_the_caller_cannot_read,
                                  it_is_checked_again_after_a_password_was_hashed,
                                  NULL};

    return suite_main("control preconditions", tests);
}

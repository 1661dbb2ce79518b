/* An error about a member has `field` and `detail`, so that no client takes its text apart. */
#include "unit/schedule_trace.h"

#define SET(set) "POST /switch {'screens':['tv-1'],'set':{" set "}}"

static const json_t *error_of(const char *request)
{
    const json_t *answer = bar_wait(bar_call("root %s", request));

    ck_assert_msg(yk_text_of(answer, "error") != nullptr, "%s", request);
    return answer;
}

START_TEST(an_error_that_begins_with_a_member_names_it_as_its_field)
{
    static const char *const cases[][2] = {
        {"PUT /schedules/open {'times':['24:00']}", "times"},
        {"PUT /schedules/open {'days':[]}", "days"},
        {"PUT /schedules/open {'days':[1]}", "days[0]"},
        {"PUT /schedules/open {'night_until':'a: b'}", "night_until"},
        {"PUT /schedules/open {'enabled':'yes'}", "enabled"},
        {"PUT /exceptions/2027-02-01 {'name':'A','changes':[{'schedule':'open','times':['x']}]}",
         "changes[0].times"},
        {"PUT /salvos/New {'lines':[{'screen':5}]}", "lines[0].screen"},
        {"PUT /walls/Main {'layout':'big','screens':['tv-1','tv-2']}", "layout"},
        {"PUT /locks {'screens':['tv-1'],'minutes':-1}", "minutes"},
        {"PUT /screens/tv-1 {'name':'*'}", "name"},
        {"PUT /screens/tv-1 {'note':' a'}", "note"},
        {"GET /log {'limit':'many'}", "limit"},
        {SET("'volume':101"), "volume"},
        {SET("'message':{'text':'a','style':1}"), "message.style"},
    };

    trace_open_venue();
    trace_add_schedules();
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const json_t *error = error_of(cases[i][0]);
        json_t *whole = json_sprintf("%s: %s", cases[i][1], yk_text_of(error, "detail"));

        ck_assert_pstr_eq(yk_text_of(error, "field"), cases[i][1]);
        ck_assert_pstr_eq(yk_text_of(error, "text"), json_string_value(whole));
        json_decref(whole);
    }
}
END_TEST

START_TEST(a_name_that_looks_like_a_member_is_no_field)
{
    trace_open_venue();
    trace_add_schedules();
    ck_assert_ptr_null(yk_text_of(error_of("PUT /schedules/open {'salvo':'salvo'}"), "field"));
    ck_assert_ptr_null(yk_text_of(error_of("PUT /locks {'screens':['screens']}"), "field"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        an_error_that_begins_with_a_member_names_it_as_its_field,
        a_name_that_looks_like_a_member_is_no_field,
        nullptr,
    };

    return suite_main("control_fields", tests);
}

/* The site's stored time zone, and the first visit of an admin. */
#include "unit/schedule_trace.h"

#define LOGGED(wanted) ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "summary"), wanted)

static json_t *site_member(const char *member)
{
    return json_object_get(trace_get("marc GET /state", "site"), member);
}

static void assert_zone(const char *wanted)
{
    ck_assert_pstr_eq(json_string_value(site_member("time_zone")), wanted);
    ck_assert_pstr_eq(yk_control_time_zone(bar.control, NULL), wanted);
}

START_TEST(an_admin_of_all_rooms_sets_the_time_zone)
{
    trace_open();
    CALL("root PUT /accounts/anna {'role':'admin','rooms':['Bar']}", "ok");
    CALL("anna PUT /site {'time_zone':'UTC'}", "403 forbidden");
    CALL("marc PUT /site {'time_zone':'UTC'}", "403 forbidden");
    CALL("root PUT /site {'time_zone':'Europe'}", "400 syntax");
    CALL("root PUT /site {'time_zone':'Europe/Lisbon Asia/Tokyo'}", "400 syntax");
    CALL("root PUT /site {'time_zone':'two\\nlines'}", "400 syntax");
    CALL("root PUT /site {'name':'Inn','time_zone':'../../etc/passwd'}", "400 syntax");
    ck_assert(json_is_null(site_member("name")));
    assert_zone(NULL);

    trace_set_zone("Europe/Lisbon");
    CALL("root PUT /site {'time_zone':'asia/TOKYO'}", "ok");
    LOGGED("updated site settings: time zone (from Europe/Lisbon to Asia/Tokyo)");
    trace_set_zone("Asia/Tokyo");
    CALL("root PUT /site {'name':'Inn'}", "ok");
    bar_control(true);
    assert_zone("Asia/Tokyo");
    ck_assert_uint_eq(json_array_size(site_member("fixed")), 0);
    CALL("root PUT /site {'time_zone':null}", "ok");
    LOGGED("updated site settings: time zone (from Asia/Tokyo to the default)");
    assert_zone(NULL);
}
END_TEST

START_TEST(a_stored_zone_that_the_host_lacks_is_corrected_on_the_page)
{
    trace_open_venue();
    trace_add_schedules();
    trace_set_zone("Europe/Atlantis");
    MENTIONS(json_string_value(SCHEDULE("open", "problem")), "correct it in Settings > Site");
}
END_TEST

START_TEST(the_next_zone_is_known_before_it_counts)
{
    trace_open();
    bar_pass(10 * YK_SECOND);
    bar.disk_time = YK_SECOND;

    uint64_t ticket = bar_call("root PUT /site {'time_zone':'Asia/Tokyo'}");

    ck_assert(json_is_null(site_member("time_zone")));
    ck_assert_pstr_eq(yk_control_time_zone(bar.control, NULL), "Asia/Tokyo");
    ANSWER(ticket, "ok");
    bar_control(true);
    ck_assert_pstr_eq(yk_control_time_zone(bar.control, bar.disk), "Asia/Tokyo");
}
END_TEST

START_TEST(the_configured_zone_wins_and_the_stored_one_is_kept)
{
    trace_open();
    CALL("root PUT /site {'time_zone':'Asia/Tokyo'}", "ok");
    bar.site = json_pack("{s:s}", "time_zone", "Europe/Lisbon");
    bar_control(true);
    assert_zone("Europe/Lisbon");
    ck_assert(yk_list_has(site_member("fixed"), "time_zone"));
    CALL("root PUT /site {'time_zone':'UTC'}", "403 forbidden");
    CALL("root PUT /site {'time_zone':null}", "403 forbidden");
    CALL("root PUT /site {'name':'Inn'}", "ok");
    json_decref(bar.site);
    bar.site = NULL;
    bar_control(true);
    assert_zone("Asia/Tokyo");
}
END_TEST

/* Returns the ticket that names the session. */
static unsigned sign_in_with(const char *call)
{
    uint64_t token = bar_call("%s", call);

    ANSWER(token, "ok");

    uint64_t session = bar_call("session=- POST /session {'token':'a%u'}", (unsigned)token);

    ANSWER(session, "ok");
    return (unsigned)session;
}

static bool is_first_visit(unsigned session)
{
    const json_t *me = json_object_get(bar_wait(bar_call("session=a%u GET /state", session)), "me");

    ck_assert(json_is_boolean(json_object_get(me, "first_visit")));
    return yk_flag_of(me, "first_visit");
}

START_TEST(the_first_visit_is_due_until_an_admin_can_sign_in)
{
    trace_open();
    CALL("root PUT /accounts/anna {'role':'admin','rooms':null}", "ok"); /* a local user */
    ck_assert(!is_first_visit(sign_in_with("root PUT /accounts/marc {'token':true}")));

    unsigned session = sign_in_with("root POST /link");

    ck_assert(is_first_visit(session));
    ck_assert(!yk_flag_of(trace_get("user=admin GET /state", "me"), "first_visit"));
    ANSWER(bar_call("session=a%u PUT /site {'name':'Inn','time_zone':'UTC'}", session), "ok");
    bar_control(true);
    ck_assert(is_first_visit(session));
    ck_assert(is_first_visit(sign_in_with("root POST /link")));

    CALL("root PUT /accounts/anna {'token':true}", "ok");
    ck_assert(!is_first_visit(session));
    CALL("root DELETE /accounts/anna", "ok");
    ck_assert(is_first_visit(session));
    ANSWER(bar_call("session=a%u PUT /accounts/admin {'password':'new'}", session), "ok");
    ck_assert(!is_first_visit(sign_in_with("root POST /link")));
}
END_TEST

START_TEST(an_admin_from_an_earlier_release_is_not_asked)
{
    trace_open();
    CALL("root PUT /accounts/admin {'role':'admin'}", "ok"); /* as its link stored it */
    ck_assert(!is_first_visit(sign_in_with("root POST /link")));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        an_admin_of_all_rooms_sets_the_time_zone,
        a_stored_zone_that_the_host_lacks_is_corrected_on_the_page,
        the_next_zone_is_known_before_it_counts,
        the_configured_zone_wins_and_the_stored_one_is_kept,
        the_first_visit_is_due_until_an_admin_can_sign_in,
        an_admin_from_an_earlier_release_is_not_asked,
        NULL,
    };

    return suite_main("control site", tests);
}

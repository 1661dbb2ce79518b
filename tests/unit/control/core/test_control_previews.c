/* Which sources have a preview, and who may see it (docs/control/previews.md). */
#include "unit/control_trace.h"

#define STREAM(last) "{\"group\":\"239.10.0." #last "\",\"port\":5004}"
#define REASON(id, wanted) ck_assert_str_eq(reason_of(id), wanted)

static void announce(const char *id, const char *media)
{
    bar_node(id)->media = media;
    bar_power(id, true);
    bar_pass(2 * YK_SECOND);
}

static void describe(const char *id)
{
    bar_describe(id);
    bar_pass(2 * YK_SECOND);
}

static void set_service(struct yk_preview_service service)
{
    bar_step((struct yk_control_input){.kind = YK_CONTROL_PREVIEWS, .as.previews = service});
    bar_pass(YK_SECOND / 2);
}

static uint32_t series_of(const char *id)
{
    return yk_control_preview_source(bar.control, id).series;
}

static void set_problem(const char *id, uint32_t series, const char *reason)
{
    bar_step((struct yk_control_input){.kind = YK_CONTROL_PREVIEW_PROBLEM,
                                       .as.preview_problem = {id, series, reason, "its text"}});
}

/* Also checks that the core refuses exactly the sources that have no series. */
static const char *reason_of(const char *id)
{
    json_t *answer = bar_wait(bar_call("root GET /sources/%s/preview", id));

    ck_assert_str_eq(trace_answer(answer), series_of(id) != 0 ? "ok" : "404 no-preview");
    return yk_text_of(answer, "reason");
}

/* Of the newest event about a source; NULL: there is none. */
static json_t *published_status(const char *id)
{
    json_t *status = NULL, *event;
    size_t i;

    json_array_foreach (bar.events, i, event) {
        json_t *source = json_object_get(json_array_get(event, 1), "source");

        status = yk_text_is(yk_text_of(source, "id"), id)
                     ? json_object_get(source, "preview_status")
                     : status;
    }
    return status;
}

static void open_site(void)
{
    trace_open();
    announce("sat", STREAM(1));
    announce("pc", STREAM(2));
    CALL("root GET /events", "ok");
    set_service((struct yk_preview_service){.seconds = 10});
}

START_TEST(the_service_comes_and_goes)
{
    open_site();
    ck_assert_int_eq(yk_integer_of(published_status("sat"), "seconds"), 10);
    REASON("sat", "pending");
    set_service((struct yk_preview_service){0});
    ck_assert(json_is_null(json_object_get(published_status("sat"), "seconds")));
    REASON("sat", "not-installed");
    set_service((struct yk_preview_service){.is_off = true});
    REASON("sat", "site-off");
}
END_TEST

START_TEST(a_source_needs_video_and_good_health)
{
    open_site();
    REASON("keys", "unsupported");
    REASON("news", "unsupported");
    CALL("root PUT /sources/keys {'preview':true}", "409 kind-mismatch");
    CALL("root GET /sources/tv-1/preview", "404 unknown");
    ck_assert_uint_eq(series_of("tv-1") + series_of("nobody"), 0);

    announce("news", "{\"channel\":7,\"group\":\"239.92.0.7\"}");
    REASON("news", "appliance-off");
    bar_node("news")->traits.preview_port = 80;
    describe("news");
    REASON("news", "pending");

    bar_node("sat")->driver = YK_REPORT_ERROR;
    bar_node("sat")->fault = YK_FAULT_NO_SIGNAL;
    announce("sat", STREAM(1));
    REASON("sat", "fault");
    trace_switch_off("sat");
    REASON("sat", "offline");
}
END_TEST

START_TEST(another_network_needs_a_routed_stream)
{
    open_site();
    bar_node("sat")->network = bar_node("news")->network = bar_node("pc")->network = 3;
    bar_node("news")->traits.preview_port = 80;
    announce("sat", STREAM(1));
    announce("pc", "{\"group\":\"239.10.0.2\",\"port\":5004,\"ttl\":8}");
    announce("news", "{\"channel\":7,\"group\":\"239.92.0.7\",\"ttl\":8}");
    bar_pass(YK_PEER_TIMEOUT);
    REASON("sat", "other-network");
    REASON("news", "other-network");
    REASON("pc", "pending");
}
END_TEST

START_TEST(a_desktop_or_an_old_agent_needs_an_admin)
{
    open_site();
    bar_node("pc")->traits.is_private = true;
    describe("pc");
    bar_node("sat")->traits.can = 0;
    describe("sat");
    REASON("pc", "private");
    REASON("sat", "old-agent");
    CALL("marc PUT /sources/pc {'preview':true}", "403 forbidden");
    CALL("root PUT /sources/pc {'preview':'on'}", "400 syntax");
    CALL("root PUT /sources/pc {'preview':true}", "ok");
    CALL("root PUT /sources/sat {'preview':true}", "ok");

    bar_control(true);
    set_service((struct yk_preview_service){.seconds = 10});
    bar_pass(YK_LISTEN_TIME);
    REASON("pc", "pending");
    REASON("sat", "pending");
    CALL("root PUT /sources/pc {'preview':null}", "ok");
    CALL("root PUT /sources/sat {'preview':false}", "ok");
    REASON("pc", "private");
    REASON("sat", "disabled");
    STATE("root", "sources", "preview", "- - - false");
}
END_TEST

START_TEST(a_computer_needs_an_admin_even_before_the_site_has_a_desk)
{
    open_site();
    REASON("pc", "pending");
    trace_switch_off("seat");
    bar_node("seat")->id = "pc-input";
    bar_power("pc-input", true);
    bar_pass(2 * YK_SECOND);
    ck_assert_str_eq(yk_text_of(published_status("pc"), "reason"), "private");
    REASON("sat", "pending");
    CALL("root PUT /sources/pc {'preview':true}", "ok");
    REASON("pc", "pending");
    CALL("root PUT /sources/pc {'preview':null}", "ok");
    trace_switch_off("pc-input");
    REASON("pc", "private");
    CALL("root PUT /screens/pc-input {'number':null}", "ok");
    bar_pass(YK_SECOND);
    ck_assert_int_ne(yk_integer_of(published_status("pc"), "series"), 0);
}
END_TEST

START_TEST(a_linked_computer_has_no_preview_by_default)
{
    open_site();
    CALL("root PUT /screens/seat {'belongs':'pc'}", "ok");
    bar_pass(YK_SECOND);
    ck_assert_str_eq(yk_text_of(published_status("pc"), "reason"), "private");
    REASON("pc", "private");
    CALL("root PUT /sources/pc {'preview':true}", "ok");
    REASON("pc", "pending");
}
END_TEST

START_TEST(a_replacement_inherits_off_but_not_on)
{
    open_site();
    CALL("root PUT /sources/sat {'preview':true}", "ok");
    trace_switch_off("sat");
    ck_assert_ptr_eq(trace_get("root PUT /sources/pc {'replaces':'sat'}", "preview"), json_null());
    CALL("root PUT /sources/pc {'preview':false}", "ok");
    trace_switch_off("pc");
    ck_assert_ptr_eq(trace_get("root PUT /sources/news {'replaces':'pc'}", "preview"),
                     json_false());
}
END_TEST

START_TEST(rooms_apply_and_polling_is_no_use_of_a_session)
{
    unsigned session;

    open_site();
    CALL("root PUT /rooms/Office {'sources':['pc']}", "ok");
    CALL("root PUT /accounts/anna {'role':'viewer','password':'a long password'}", "ok");
    session =
        (unsigned)bar_call("session=- POST /session {'name':'anna','password':'a long password'}");
    ANSWER(session, "ok");
    ANSWER(bar_call("session=a%u GET /sources/pc/preview", session), "404 unknown");
    for (const char *const *id = (const char *const[]){"tv-1", "tv-2", "tv-10", "patio", "seat",
                                                       "sat", "news", "pc", "keys", NULL};
         *id != NULL; id++) {
        bar_power(*id, false); /* so that the hours pass quickly */
    }
    bar_pass(11 * YK_HOUR);
    ANSWER(bar_call("session=a%u GET /sources/sat/preview", session), "404 no-preview");
    bar_pass(YK_HOUR + YK_SECOND);
    ANSWER(bar_call("session=a%u GET /sources/sat/preview", session), "401 sign-in");
}
END_TEST

START_TEST(a_problem_is_published_once_and_ends_with_its_series)
{
    uint32_t series;

    open_site();
    series = series_of("sat");
    set_problem("sat", series, "no-signal");
    ck_assert_str_eq(yk_text_of(published_status("sat"), "text"), "its text");
    REASON("sat", "no-signal");
    json_array_clear(bar.events);
    set_problem("sat", series, "no-signal");
    set_problem("pc", series_of("pc"), NULL);
    ck_assert_uint_eq(json_array_size(bar.events), 0);
    set_problem("sat", series, NULL);
    REASON("sat", "pending");

    set_problem("sat", series, "no-signal");
    trace_switch_off("sat");
    announce("sat", STREAM(1));
    ck_assert_uint_ne(series_of("sat"), series);
    ck_assert_int_eq(yk_integer_of(published_status("sat"), "series"), series_of("sat"));
    REASON("sat", "pending");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_service_comes_and_goes,
                                  a_source_needs_video_and_good_health,
                                  another_network_needs_a_routed_stream,
                                  a_desktop_or_an_old_agent_needs_an_admin,
                                  a_computer_needs_an_admin_even_before_the_site_has_a_desk,
                                  a_linked_computer_has_no_preview_by_default,
                                  a_replacement_inherits_off_but_not_on,
                                  rooms_apply_and_polling_is_no_use_of_a_session,
                                  a_problem_is_published_once_and_ends_with_its_series,
                                  NULL};

    return suite_main("control previews", tests);
}

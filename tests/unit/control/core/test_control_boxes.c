/* Requests to adopted boxes. The test replies for the boxes; their nodes are real. */
#include "unit/schedule_trace.h"

#define BOX "box-00000001"
#define OTHER "box-00000002"
#define MENU BOX "-menu"
#define FILES " /sources/" MENU "/files"
#define PIECE " PUT /sources/" MENU "/uploads/f {'offset':'0'}"
#define NODES "{'nodes':[{'id':'" MENU "','type':'files'}]}"
#define ADOPTED \
    trace_members(json_object_get(trace_get("root GET /state", "boxes"), "adopted"), "id")
#define GRANTS trace_members(trace_get("root GET /accounts/chef", "content"), NULL)
#define LOGGED(summary) ck_assert_pstr_eq(yk_text_of(NEWEST_ROW("root"), "summary"), summary)

static struct yk_box_job jobs[128]; /* their arguments are valid until they end */
static size_t job_count;

static void on_request(const struct yk_box_job *job)
{
    ck_assert_uint_lt(job_count, sizeof jobs / sizeof *jobs);
    jobs[job_count++] = *job;
}

static json_t *parse(const char *text)
{
    char copy[512] = "";

    for (size_t i = 0; text[i] != 0; i++) {
        copy[i] = (char)(text[i] == '\'' ? '"' : text[i]);
    }
    return json_loads(copy, 0, NULL);
}

static void end_job(size_t index, struct yk_box_result result)
{
    static struct yk_box_results results;

    results.number = jobs[index].number;
    results.peers[0] = result;
    bar_step((struct yk_control_input){.kind = YK_CONTROL_BOX_RESULTS, .as.box_results = &results});
    json_decref(result.reply.result);
}

static void reply(const char *result)
{
    end_job(job_count - 1, (struct yk_box_result){YK_BOX_DONE, {.result = parse(result)}});
}

static const json_t *forward(const char *call, const char *result)
{
    size_t before = job_count;
    uint64_t ticket = bar_call("%s", call);

    ck_assert_msg(job_count == before + 1, "not forwarded: %s", call);
    reply(result);
    ANSWER(ticket, "ok");
    return bar_wait(ticket);
}

static void move_to_box(const char *old, const char *id)
{
    struct bar_node *node = bar_node(old);

    bar_power(old, false);
    *node = (struct bar_node){.id = id,
                              .name = node->name,
                              .role = node->role,
                              .kind = node->kind,
                              .traits = node->traits,
                              .host = 50};
    bar_power(id, true);
}

/* BOX has a screen and the source MENU. Chef has no room, but may manage that source's files. */
static void open_site(void)
{
    bar_open(1);
    bar_control(false);
    move_to_box("patio", BOX);
    move_to_box("pc", MENU);
    json_object_set_new(bar.disk, "records",
                        parse("{'boxes':{'" BOX "':{'adopted':true,'address':'10.0.1.1'},'" OTHER
                              "':{'adopted':true,'address':'10.0.1.2'}}}"));
    job_count = 0;
    bar.on_box_request = on_request;
    bar_pass(YK_SECOND);
    bar_control(true);
    bar_pass(10 * YK_SECOND);
    ck_assert_uint_eq(job_count, 1);
    ck_assert_int_eq(jobs[0].request.verb, YK_BOX_DESCRIBE);
    reply(NODES);
    CALL("root PUT /rooms/Bar {'screens':['tv-*']}", "ok");
    CALL("root PUT /sources/" MENU " {'name':'Menu'}", "ok");
    CALL("root PUT /accounts/chef {'role':'staff','rooms':[],'content':['" MENU "']}", "ok");
}

START_TEST(a_grant_opens_one_sources_files_and_nothing_else)
{
    static const char *const content[] = {" GET" FILES,
                                          " PUT" FILES,
                                          " PUT" FILES "/f",
                                          " DELETE" FILES "/f",
                                          " GET" FILES "/f/picture",
                                          " GET" FILES "/f/download",
                                          " POST /sources/" MENU "/uploads",
                                          PIECE};
    static const char *const box[][2] = {{"GET", ""},
                                         {"POST", "/try"},
                                         {"POST", "/nodes"},
                                         {"PUT", "/nodes/" MENU},
                                         {"DELETE", "/nodes/" MENU},
                                         {"GET", "/nodes/" MENU "/log"},
                                         {"POST", "/scan"},
                                         {"POST", "/import"},
                                         {"POST", "/report"},
                                         {"POST", "/uploads"},
                                         {"PUT", "/uploads/f"},
                                         {"GET", "/update"},
                                         {"POST", "/update"},
                                         {"POST", "/reset"},
                                         {"GET", "/replacement"},
                                         {"POST", "/replacement"},
                                         {"DELETE", "/replacement"},
                                         {"POST", "/return"},
                                         {"POST", "/restart"}};
    static const char *const accounts[] = {"marc", "anna", "chef"};

    open_site();
    CALL("root PUT /accounts/marc {'role':'operator'}", "ok");
    CALL("root PUT /accounts/anna {'role':'admin','rooms':['Bar']}", "ok");
    for (size_t who = 0; who < sizeof accounts / sizeof *accounts; who++) {
        const struct yk_caller caller = {.account = accounts[who]};
        bool is_granted = yk_text_is(caller.account, "chef");

        for (size_t i = 0; i < sizeof box / sizeof *box; i++) {
            ANSWER(bar_call("%s %s /boxes/" BOX "%s", caller.account, box[i][0], box[i][1]),
                   "403 forbidden");
        }
        ck_assert(!yk_control_may_upload(bar.control, &caller, "/boxes/" BOX "/uploads/f"));
        ck_assert_uint_eq(job_count, 1);
        ck_assert(yk_control_may_upload(bar.control, &caller, "/sources/" MENU "/uploads/f") ==
                  is_granted);
        for (size_t i = 0; i < sizeof content / sizeof *content; i++) {
            uint64_t ticket = bar_call("%s%s", caller.account, content[i]);

            if (is_granted) {
                reply("{}");
            }
            ANSWER(ticket, is_granted ? "ok" : "403 forbidden");
        }
    }
    STATE("chef", "sources", "content", "true");
    STATE("marc", "sources", "content", "- - - -");
    CALL("chef PUT" FILES "/f {'node':'sat'}", "400 syntax");
    CALL("chef GET /sources/sat/files", "403 forbidden");
    CALL("chef PUT /sources/" MENU " {'note':'x'}", "404 unknown");
    CALL("chef PUT /accounts/chef {'content':[]}", "403 forbidden");
    CALL("anna PUT /accounts/anna {'content':['" MENU "']}", "403 forbidden");
    CALL("root PUT /accounts/chef {'content':['sat']}", "404 unknown");
    CALL("root PUT /accounts/chef {'name':'cook'}", "ok");
    forward("cook GET" FILES, "{}");
    CALL("root PUT /accounts/cook {'content':[]}", "ok");
    CALL("cook GET" FILES, "403 forbidden");
}

START_TEST(a_source_stays_with_its_box_wherever_that_moves)
{
    open_site();

    const json_t *answer =
        forward("root GET /boxes/" OTHER, "{'type':'backup','token':'x','nodes':[{'id':'" MENU
                                          "','type':'test'},{'id':'sat','type':'files'},{},7]}");

    ck_assert_str_eq(yk_text_of(answer, "type"), "box");
    ck_assert_ptr_null(json_object_get(answer, "token"));
    forward("root DELETE /boxes/" OTHER "/nodes/" MENU, "{'nodes':[]}");
    CALL("root GET /sources/sat/files", "404 unknown");
    forward("root GET /boxes/" BOX, "{'nodes':[{'id':'" MENU "','type':'kept'}]}");
    forward("chef GET" FILES, "{}");
    bar_node(BOX)->host = bar_node(MENU)->host = 51;
    bar_pass(30 * YK_SECOND);
    trace_switch_off(MENU);
    bar_control(true);
    bar_pass(YK_SECOND);
    forward("chef GET" FILES, "{}");
    ck_assert_str_eq(jobs[job_count - 1].request.box, BOX);
    ck_assert_str_eq(jobs[job_count - 1].addresses[0], "10.0.0.51");
}

START_TEST(slow_requests_hold_up_only_their_lane)
{
    uint64_t last = 0;

    open_site();

    uint64_t scan = bar_call("root POST /boxes/" BOX "/scan {'range':'10.0.5.0/24'}");

    CALL("root POST /boxes/" BOX "/report", "429 wait");
    for (int i = 0; i < 50; i++) {
        last = bar_call("chef GET" FILES "/%d/picture", i);
    }
    ck_assert_uint_eq(job_count, 3);
    forward("chef GET" FILES, "{}");
    forward("chef" PIECE, "{}");
    forward("root POST /boxes/" BOX "/try", "{}");
    forward("root POST /boxes/" OTHER "/scan", "{}");
    end_job(2, (struct yk_box_result){YK_BOX_UNREACHABLE, {.error = "no route"}});
    ANSWER(last, "503 box-offline");
    MENTIONS(yk_text_of(bar_wait(last), "text"), "at 10.0.0.50 is offline");
    bar_step((struct yk_control_input){.kind = YK_CONTROL_STOP});
    ck_assert_str_eq(yk_text_of(bar_wait(scan), "reason"), "interrupted");
}

START_TEST(an_older_box_that_finds_a_request_invalid_is_named_with_its_release)
{
    static const struct {
        enum yk_box_reason reason;
        const char *version, *text;
    } cases[] = {
        {YK_BOX_INVALID, "0.9.0", "bad; the box runs yoke 0.9.0, and may need an update"},
        {YK_BOX_INVALID, "", "bad; the box runs yoke 0.3.0, and may need an update"},
        {YK_BOX_INVALID, YK_VERSION, "bad"},
        {YK_BOX_INVALID, "100.0.0", "bad"},
        {YK_BOX_CONFLICT, "0.9.0", "bad"},
    };

    open_site();
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        uint64_t add = bar_call("root POST /boxes/" BOX "/nodes {'name':'Door'}");
        struct yk_box_result result = {YK_BOX_REFUSED, {.error = "bad", .reason = cases[i].reason}};

        snprintf(result.reply.version, sizeof result.reply.version, "%s", cases[i].version);
        end_job(job_count - 1, result);
        ck_assert_pstr_eq(yk_text_of(bar_wait(add), "text"), cases[i].text);
    }
}

START_TEST(changes_are_logged_once_and_without_their_settings)
{
    open_site();

    size_t rows = json_array_size(trace_get("root GET /log", "rows"));
    uint64_t add = bar_call("root POST /boxes/" BOX
                            "/nodes {'name':'Door','url':'rtsp://a/hush','password':'hush'}");

    end_job(1, (struct yk_box_result){YK_BOX_REFUSED,
                                      {.error = "bad", .reason = YK_BOX_INVALID, .field = "url"}});
    ANSWER(add, "400 syntax");
    ck_assert_str_eq(yk_text_of(bar_wait(add), "field"), "url");
    LOGGED("could not add Door on Patio");
    forward("chef POST /sources/" MENU "/uploads {'name':'a.png'}", "{}");
    forward("chef" PIECE, "{'done':false}");
    forward("chef" PIECE, "{'done':true,'name':'a.png'}");
    LOGGED("uploaded a.png on Menu");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "account"), "chef");
    ck_assert_uint_eq(json_array_size(trace_get("root GET /log", "rows")), rows + 2);
    forward("root PUT /boxes/" BOX "/nodes/" BOX " {'power_password':'hush'}", "{}");
    LOGGED("changed the screen on Patio");

    char *stored = json_dumps(bar.disk, 0);

    ck_assert_ptr_null(strstr(stored, "hush"));
    free(stored);
}

START_TEST(a_last_day_ends_in_the_sites_time_zone)
{
    static const struct yk_zone zone = {"East", 1, {{.offset_s = 3600}}};

    open_site();
    bar_step((struct yk_control_input){.kind = YK_CONTROL_ZONE, .as.zone = &zone});
    CALL("chef PUT" FILES "/f {'last_day':'2027-02-30'}", "400 syntax");
    bar_call("chef PUT" FILES "/f {'last_day':'2026-12-31'}");
    ck_assert_int_eq(yk_integer_of(jobs[1].request.arguments, "until"), 1798761600 - 3600);
}

START_TEST(only_new_members_make_a_request_that_an_old_box_lacks)
{
    open_site();
    bar_call("chef PUT" FILES "/f {'seconds':5,'last_day':'2026-12-31'}");
    ck_assert_int_eq(jobs[1].request.verb, YK_BOX_EDIT);
    ck_assert_uint_eq(json_object_size(jobs[1].request.arguments), 5); /* node, file and until */
    reply("{}");
    bar_call("chef PUT" FILES "/f {'hours':null}");
    ck_assert_int_eq(jobs[2].request.verb, YK_BOX_TIMES);
    ck_assert_pstr_eq(yk_text_of(jobs[2].request.arguments, "time_zone"), "UTC");
    reply("{}");
    bar_step((struct yk_control_input){.kind = YK_CONTROL_ZONE,
                                       .as.zone = &(struct yk_zone){.name = "Mars"}});
    CALL("chef PUT" FILES "/f {'days':['mon']}", "400 syntax");
}

START_TEST(a_deleted_source_leaves_without_an_alert)
{
    open_site();
    CALL(SWITCH("root", "tv-1", MENU), "tv-1>" MENU " saved");
    CALL(SWITCH("root", "tv-2", MENU), "tv-2>" MENU " saved");
    bar_set("tv-2", YK_SETTING_FALLBACK, "sat");
    bar_stop(MENU);
    bar_pass(YK_SECOND);
    forward("root DELETE /boxes/" BOX "/nodes/" MENU, "{'nodes':[]}");
    bar_pass(2 * YK_SECOND);
    STATE("root", "sources", "box", "- - -");
    SHOWS("tv-1", "");
    SHOWS("tv-2", "sat");
    ck_assert_str_eq(GRANTS, "");
    bar_pass(2 * YK_ALERT_AFTER_DEFAULT_S * YK_SECOND);
    ck_assert_ptr_null(
        strstr(trace_members(trace_get("root GET /log", "rows"), "what"), "problem"));
}

START_TEST(the_devices_of_a_reset_box_leave_without_an_alert)
{
    open_site();
    CALL(SWITCH("root", "tv-1", MENU), "tv-1>" MENU " saved");
    forward("root POST /boxes/" BOX "/reset", "{}");
    bar_pass(5 * YK_SECOND);
    bar_stop(MENU);
    bar_stop(BOX);
    bar_pass(2 * YK_ALERT_AFTER_DEFAULT_S * YK_SECOND);
    CALL("root GET /boxes/" BOX, "404 unknown");
    SHOWS("tv-1", "");
    ck_assert_ptr_null(
        strstr(trace_members(trace_get("root GET /log", "rows"), "what"), "problem"));
}

START_TEST(a_box_is_forgotten_with_its_last_device)
{
    open_site();
    trace_switch_off(BOX);
    bar_pass(2 * YK_ALERT_AFTER_DEFAULT_S * YK_SECOND);
    MENTIONS(yk_text_of(json_object_get(NEWEST_ROW("root"), "problem"), "remedy"), "open Devices");
    CALL("root PUT /screens/" BOX " {'number':null}", "ok");
    forward("chef GET" FILES, "{}");
    ck_assert_str_eq(jobs[1].addresses[0], "10.0.0.50");
    trace_switch_off(MENU);
    CALL("root PUT /sources/news {'replaces':'" MENU "'}", "ok");
    ck_assert_str_eq(GRANTS, "news");
    ck_assert_str_eq(ADOPTED, OTHER);
}

START_TEST(one_box_is_updated_at_a_time_and_the_outcome_is_logged)
{
    open_site();
    CALL("root PUT /screens/" BOX " {'name':'Patio'}", "ok");

    uint64_t first = bar_call("root POST /boxes/" BOX "/update");

    CALL("root POST /boxes/" OTHER "/update", "409 box-refused");
    reply("{}");
    ANSWER(first, "ok");
    forward("root GET /boxes/" BOX "/update", "{'image':{'state':'restarting'}}");
    forward("root GET /boxes/" OTHER "/update", "{'image':{'state':'idle'}}");
    bar_pass(YK_SECOND);
    bar_control(false); /* it runs on that box */
    job_count = 0;
    bar_control(true);
    bar_pass(10 * YK_SECOND);
    end_job(0, (struct yk_box_result){.outcome = YK_BOX_UNREACHABLE});
    CALL("root POST /boxes/" OTHER "/update", "409 box-refused");
    bar_pass(30 * YK_SECOND);
    ck_assert_int_eq(jobs[1].request.verb, YK_BOX_IMAGE);
    reply("{'image':{'state':'idle','problem':'did not start'}}");
    LOGGED("could not update Patio");
    ck_assert_pstr_eq(yk_text_of(NEWEST_ROW("root"), "text"), "did not start");

    forward("root POST /boxes/" OTHER "/update", "{}"); /* and never returns */
    bar_pass(3540 * YK_SECOND);
    CALL("root POST /boxes/" BOX "/update", "409 box-refused");
    bar_pass(90 * YK_SECOND);
    LOGGED("could not update " OTHER);
    forward("root POST /boxes/" BOX "/update", "{}");
    forward("root GET /boxes/" BOX "/update", "{'image':{'state':'idle','problem':null}}");
    LOGGED("updated Patio");
}

START_TEST(after_a_piece_that_missed_its_box_the_next_is_not_answered_early)
{
    static const char *const unconfirmed =
        "chef PUT /sources/" MENU "/uploads/f {'offset':'0','wait':'0'}";

    open_site();
    CALL(unconfirmed, "ok");
    end_job(job_count - 1, (struct yk_box_result){.outcome = YK_BOX_UNREACHABLE});

    uint64_t second = bar_call("%s", unconfirmed);

    end_job(job_count - 1, (struct yk_box_result){.outcome = YK_BOX_UNREACHABLE});
    ANSWER(second, "503 box-offline");
    ck_assert_int_eq(yk_integer_of(forward(unconfirmed, "{'offset':7}"), "offset"), 7);
    CALL(unconfirmed, "ok");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_grant_opens_one_sources_files_and_nothing_else,
        a_source_stays_with_its_box_wherever_that_moves,
        slow_requests_hold_up_only_their_lane,
        an_older_box_that_finds_a_request_invalid_is_named_with_its_release,
        changes_are_logged_once_and_without_their_settings,
        a_last_day_ends_in_the_sites_time_zone,
        only_new_members_make_a_request_that_an_old_box_lacks,
        a_deleted_source_leaves_without_an_alert,
        the_devices_of_a_reset_box_leave_without_an_alert,
        a_box_is_forgotten_with_its_last_device,
        one_box_is_updated_at_a_time_and_the_outcome_is_logged,
        after_a_piece_that_missed_its_box_the_next_is_not_answered_early,
        NULL};

    return suite_main("control boxes", tests);
}

/* An owner of boxes is never sent to a shell. */
#include <regex.h>

#include "control/core/model/state.h"
#include "diagnosis/remedy.h"
#include "unit/alert_trace.h"

#define BOX "box-00000001"
#define MENU BOX "-menu"
#define REPORT "/var/lib/yoke-media/menu: it is broken"
#define SHELL_ADVICE "run yoke change menu --from -"
/* A command, an option, a unit, a path, a setting of a file, or a place that only a shell has. */
#define SHELL                                                                                  \
    "yoke[ -]|systemctl|journalctl|timedatectl|dmesg|kill |--|@|(^|[ (])/|[a-z]\\.[a-z_]{3,}|" \
    "\"[a-z]+ -|drop-in|kernel|the group |agent|into the folder|as root|mount|install the"

static bool needs_shell(const char *text)
{
    regex_t pattern;

    ck_assert_int_eq(regcomp(&pattern, SHELL, REG_EXTENDED | REG_NOSUB), 0);

    bool found = regexec(&pattern, text, 0, NULL, 0) == 0;

    regfree(&pattern);
    return found;
}

static void expect_no_shell(const char *text)
{
    ck_assert_ptr_nonnull(text);
    ck_assert_msg(!needs_shell(text), "%s", text);
}

static void move_to_box(const char *old, const char *id)
{
    struct bar_node *node = bar_node(old);

    bar_power(old, false);
    node->id = id;
    node->host = 50;
    bar_power(id, true);
}

static void ignore_request(const struct yk_box_job *job)
{
    (void)job;
}

/* The box's screen shows its source. `pc` is a source on another host. */
static void open_boxes(void)
{
    bar_open(1);
    bar_control(false);
    move_to_box("patio", BOX);
    move_to_box("news", MENU);
    json_object_set_new(bar.disk, "records",
                        json_pack("{s:{s:{s:b}}}", "boxes", BOX, "adopted", true));
    posts = json_array();
    posts_seen = posts_ended = 0;
    webhook_problem = "";
    bar.on_post = on_post;
    bar.on_box_request = ignore_request;
    bar.alert_after = AFTER;
    bar_pass(YK_SECOND);
    bar_control(true);
    pass(SETTLED);
    CALL(SWITCH("root", BOX, MENU), BOX ">" MENU " saved");
}

static void report(const char *id, enum yk_fault fault, const char *text)
{
    struct bar_node *node = bar_node(id);

    node->driver = yk_fault_info(fault)->impact == YK_IMPACT_NONE ? 0 : YK_REPORT_ERROR;
    node->fault = fault;
    node->evidence = text;
    bar_power(id, true);
    pass(NOTICED);
}

static const json_t *view_of(const char *list, const char *id)
{
    const json_t *views = trace_get("root GET /state", list);

    for (size_t i = 0; i < json_array_size(views); i++) {
        if (yk_text_is(yk_text_of(json_array_get(views, i), "id"), id)) {
            return json_array_get(views, i);
        }
    }
    ck_abort_msg("%s is not listed", id);
}

static const char *part_of(const json_t *view, const char *object, const char *member)
{
    return yk_text_of(json_object_get(view, object), member);
}

static const char *alert_remedy(void)
{
    return part_of(json_array_get(posts, json_array_size(posts) - 1), "alert", "remedy");
}

START_TEST(no_remedy_for_a_box_names_a_command_a_unit_or_a_path)
{
    size_t general = 0;

    for (enum yk_fault fault = YK_FAULT_NONE + 1; fault < YK_FAULT_END; fault++) {
        expect_no_shell(yk_remedy_choose(fault, true));
        general += needs_shell(yk_remedy_choose(fault, false));
    }
    ck_assert_uint_gt(general, 40); /* the pattern finds them */
}
END_TEST

START_TEST(staff_can_follow_the_remedy_of_every_fault)
{
    for (enum yk_fault fault = YK_FAULT_NONE + 1; fault < YK_FAULT_END; fault++) {
        const struct yk_node_verdict verdict =
            yk_verdict_make(fault, &(struct yk_id){}, YK_ROLE_PRODUCER);
        const char *remedy = yk_verdict_staff_remedy(&verdict);

        expect_no_shell(remedy);
        ck_assert_msg(remedy[0] != '\0' && strstr(remedy, " log") == nullptr &&
                          strstr(remedy, "Devices") == nullptr,
                      "%s", remedy);
    }
    open_boxes();
    CALL("root PUT /accounts/anna {'role':'staff'}", "ok");
    report(BOX, YK_FAULT_PROCESS_FAILED, "it has crashed");

    const json_t *screens = trace_get("anna GET /state", "screens");
    size_t asking = 0;

    for (size_t i = 0; i < json_array_size(screens); i++) {
        asking += yk_text_is(part_of(json_array_get(screens, i), "verdict", "remedy"),
                             "if this persists, ask an admin to check it");
    }
    ck_assert_uint_eq(asking, 1);
    MENTIONS(part_of(view_of("screens", BOX), "verdict", "remedy"), "read its log");
}
END_TEST

START_TEST(a_remedy_that_erases_uploads_says_to_download_them_first)
{
    const enum yk_fault faults[] = {YK_FAULT_DUPLICATE_ID, YK_FAULT_SHARED_GROUP,
                                    YK_FAULT_STATE_NOT_SAVED, YK_FAULT_SETTINGS_NOT_SAVED};
    const char *const steps[] = {"factory reset", "remove it", "replace the disk",
                                 "replace the disk"};

    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) {
        const char *remedy = yk_remedy_choose(faults[i], true);
        const char *download = strstr(remedy, "download");

        ck_assert_msg(download != NULL && strstr(download, steps[i]) != NULL, "%s", remedy);
        ck_assert_uint_lt(strlen(remedy), YK_REMEDY_MAX);
    }
}
END_TEST

START_TEST(views_and_alerts_replace_the_advice_of_a_node_on_a_box)
{
    const char *remedy = yk_fault_info(YK_FAULT_FOLDER_EMPTY)->box_remedy;

    open_boxes();
    report(MENU, YK_FAULT_FOLDER_EMPTY, REPORT "; " SHELL_ADVICE);

    const json_t *source = view_of("sources", MENU), *screen = view_of("screens", BOX);

    ck_assert_pstr_eq(part_of(source, "diagnosis", "cause"), "it is broken");
    ck_assert_pstr_eq(part_of(source, "diagnosis", "remedy"), remedy);
    ck_assert_pstr_eq(part_of(source, "verdict", "remedy"), remedy);
    ck_assert_pstr_eq(part_of(screen, "verdict", "remedy"), remedy);
    expect_no_shell(yk_text_of(source, "why"));
    expect_no_shell(yk_text_of(screen, "why"));
    expect_no_shell(alert_remedy());
    MENTIONS(last_text(), remedy);
    MENTIONS(last_text(), "open Devices in the web UI");
}
END_TEST

START_TEST(a_node_on_another_host_keeps_its_advice)
{
    open_boxes();
    report("pc", YK_FAULT_INPUT_FAILED, REPORT "; twice; check the log of yoke-agent@pc");

    const json_t *source = view_of("sources", "pc");

    ck_assert_pstr_eq(part_of(source, "diagnosis", "cause"), REPORT "; twice");
    ck_assert_pstr_eq(part_of(source, "diagnosis", "remedy"), "check the log of yoke-agent@pc");
    ck_assert_pstr_eq(part_of(source, "verdict", "remedy"),
                      yk_fault_info(YK_FAULT_INPUT_FAILED)->remedy);
    MENTIONS(last_text(), "driver.source");
}
END_TEST

START_TEST(a_page_with_a_login_form_is_not_called_a_camera)
{
    open_boxes();
    report(MENU, YK_FAULT_LOGIN_REFUSED,
           "page:http://a: it shows a login form; use another address");
    MENTIONS(yk_text_of(view_of("sources", MENU), "why"), "it shows a login form");
    MENTIONS(part_of(view_of("sources", MENU), "diagnosis", "remedy"), "public link");
    ck_assert_ptr_null(strstr(part_of(view_of("screens", BOX), "verdict", "detail"), "camera"));
    MENTIONS(alert_remedy(), "public link");
    MENTIONS(alert_remedy(), "Show as is");
    ck_assert(strstr(last_text(), "camera") == NULL && strstr(last_text(), "password") == NULL);
    report(MENU, YK_FAULT_SERVER_ERROR, "page:https://a: not trusted; set driver.certificate");
    expect_no_shell(yk_text_of(view_of("sources", MENU), "why"));
    MENTIONS(part_of(view_of("sources", MENU), "diagnosis", "remedy"), "Show as is");
    report(MENU, YK_FAULT_LOGIN_REFUSED, "rtsp://a: refused; correct it");
    MENTIONS(part_of(view_of("sources", MENU), "verdict", "remedy"), "correct the login");
}
END_TEST

START_TEST(a_camera_gets_no_advice_for_web_pages)
{
    open_boxes();
    json_object_set_new(json_object_get(bar.disk, "records"), "box_nodes",
                        json_pack("{s:{s:s, s:s}}", MENU, "box", BOX, "type", "stream"));
    bar_control(true);
    pass(SETTLED);
    report(MENU, YK_FAULT_SERVER_ERROR, "rtsp://a: it has failed; check the path in the URL");

    const char *const remedies[] = {part_of(view_of("sources", MENU), "diagnosis", "remedy"),
                                    part_of(view_of("sources", MENU), "verdict", "remedy"),
                                    alert_remedy()};

    for (size_t i = 0; i < sizeof remedies / sizeof *remedies; i++) {
        MENTIONS(remedies[i], yk_fault_info(YK_FAULT_SERVER_ERROR)->stream_remedy);
        ck_assert_ptr_null(strstr(remedies[i], "web page"));
    }
}
END_TEST

static void expect_table_texts(const char *call, enum yk_fault fault)
{
    const json_t *view = bar_wait(bar_call("%s", call));
    json_t *why =
        json_sprintf("%s; %s", yk_fault_info(fault)->detail, part_of(view, "verdict", "remedy"));

    ck_assert_pstr_eq(yk_text_of(view, "why"), json_string_value(why));
    ck_assert_pstr_eq(part_of(view, "diagnosis", "cause"), yk_fault_info(fault)->detail);
    json_decref(why);
}

START_TEST(a_screens_own_fault_does_not_name_another_rooms_source)
{
    open_boxes();
    CALL("root PUT /rooms/Terrace {'screens':['" BOX "']}", "ok");
    CALL("root PUT /rooms/Office {'sources':['" MENU "']}", "ok");
    CALL("root PUT /accounts/anna {'role':'operator','rooms':['Terrace']}", "ok");
    bar_node(MENU)->media = "{\"channel\":7,\"group\":\"239.92.0.7\"}";
    bar_node(BOX)->traits.decodes = YK_FORMAT_STREAM;
    bar_power(MENU, true);
    report(BOX, YK_FAULT_BAD_MEDIA, nullptr);
    bar_describe(BOX);
    pass(NOTICED);
    MENTIONS(yk_text_of(view_of("screens", BOX), "why"), "cannot decode News");
    expect_table_texts("anna GET /screens/" BOX, YK_FAULT_BAD_MEDIA);
}
END_TEST

START_TEST(a_limited_account_gets_a_screens_report_in_no_wording)
{
    open_boxes();
    CALL("root PUT /rooms/Terrace {'screens':['" BOX "'],'sources':['" MENU "']}", "ok");
    CALL("root PUT /rooms/Office {'sources':['pc']}", "ok");
    CALL("root PUT /accounts/anna {'role':'operator','rooms':['Terrace']}", "ok");
    report(BOX, YK_FAULT_PLAYER_FAILED, "it has stopped after the stream of (pc).");
    CALL(SWITCH("anna", BOX, MENU), BOX ">" MENU " saved");
    pass(NOTICED);
    MENTIONS(yk_text_of(view_of("screens", BOX), "why"), "(pc)");
    expect_table_texts("anna GET /screens/" BOX, YK_FAULT_PLAYER_FAILED);

    char *whole = json_dumps(trace_get("root GET /log {'problems':'false'}", "rows"), 0);
    char *limited = json_dumps(trace_get("anna GET /log {'problems':'false'}", "rows"), 0);

    MENTIONS(whole, "(pc)");
    MENTIONS(limited, yk_fault_info(YK_FAULT_PLAYER_FAILED)->detail);
    ck_assert_ptr_null(strstr(limited, "(pc)"));
    free(whole);
    free(limited);
}
END_TEST

START_TEST(a_limited_account_gets_the_report_of_its_source_and_a_step_for_its_role)
{
    open_boxes();
    CALL("root PUT /rooms/Terrace {'screens':['" BOX "'],'sources':['" MENU "']}", "ok");
    CALL("root PUT /accounts/anna {'role':'staff','rooms':['Terrace']}", "ok");
    report(MENU, YK_FAULT_INPUT_FAILED, REPORT "; " SHELL_ADVICE);

    json_t *wanted = json_sprintf(
        "%s: it is broken; switch to another source, and ask an admin to check this one",
        yk_fault_info(YK_FAULT_INPUT_FAILED)->detail);

    ck_assert_pstr_eq(json_string_value(trace_get("anna GET /sources/" MENU, "why")),
                      json_string_value(wanted));
    json_decref(wanted);
}
END_TEST

START_TEST(an_offline_box_needs_no_shell)
{
    open_boxes();
    bar_power(BOX, false);
    pass(NOTICED);
    POSTED("problem offline " BOX " / " BOX);
    expect_no_shell(alert_remedy());

    const json_t *screen = view_of("screens", BOX);

    ck_assert_pstr_eq(part_of(screen, "diagnosis", "presence"), "lost");
    ck_assert_ptr_null(part_of(screen, "diagnosis", "cause"));
    ck_assert_pstr_eq(part_of(screen, "diagnosis", "offline"), "device");
    expect_no_shell(part_of(screen, "verdict", "remedy"));
}
END_TEST

START_TEST(a_new_warning_is_shown_but_is_no_problem)
{
    open_boxes();
    report(MENU, YK_FAULT_UNKNOWN_WARNING, NULL);

    const json_t *source = view_of("sources", MENU);
    const json_t *warning = json_array_get(json_object_get(source, "warnings"), 0);

    ck_assert_pstr_eq(yk_text_of(source, "look"), "ok");
    ck_assert_pstr_eq(yk_text_of(warning, "code"), "unknown-warning");
    expect_no_shell(yk_text_of(warning, "remedy"));
    POSTED("");
}
END_TEST

START_TEST(a_reduced_picture_raises_no_alert)
{
    open_boxes();
    report(MENU, YK_FAULT_REDUCED_QUALITY, NULL);

    const json_t *warning =
        json_array_get(json_object_get(view_of("sources", MENU), "warnings"), 0);

    ck_assert_pstr_eq(yk_text_of(warning, "code"), "reduced-quality");
    ck_assert_pstr_eq(yk_text_of(view_of("screens", BOX), "look"), "ok");
    POSTED("");
}
END_TEST

START_TEST(a_server_on_a_box_reports_its_database_without_a_shell)
{
    open_boxes();
    bar.is_on_box = true;
    bar.disk_problem = "database /var/lib/yoke-control/x: damaged; stop yoke-control";
    bar_control(true);
    pass(NOTICED);
    POSTED("problem server-database  / ");
    expect_no_shell(last_text() + strlen("yoke: "));
    expect_no_shell(yk_text_of(bar_wait(bar_call("session=a1 GET /state")), "text"));
    expect_no_shell(yk_text_of(bar_wait(bar_call("root PUT /rooms/Bar {'screens':[]}")), "text"));
}
END_TEST

START_TEST(a_caller_from_the_web_is_sent_to_settings)
{
    static const char *const calls[] = {"PUT /silences/nobody {'minutes':5}",
                                        "DELETE /silences/nobody"};

    trace_open();

    uint64_t staff = bar_call("root PUT /accounts/anna {'token':true}");

    ANSWER(staff, "ok");

    uint64_t admin = bar_call("root PUT /accounts/boss {'role':'admin','token':true}");

    ANSWER(admin, "ok");
    MENTIONS(yk_text_of(bar_wait(bar_call("token=a%d PUT /site {}", (int)staff)), "text"),
             "Settings > Accounts");
    MENTIONS(yk_text_of(bar_wait(bar_call("user=anna PUT /site {}")), "text"), "yoke account");
    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) {
        MENTIONS(yk_text_of(bar_wait(bar_call("token=a%d %s", (int)admin, calls[i])), "text"),
                 "Settings > Alerts");
        MENTIONS(yk_text_of(bar_wait(bar_call("root %s", calls[i])), "text"), "yoke alert");
    }
}
END_TEST

START_TEST(an_admin_can_ignore_unused_sources_unless_the_configuration_does)
{
    open_site();
    CALL("root PUT /site {'wait_for_screen':true}", "ok");
    bar_control(true);
    bar_power("pc", false);
    pass(NOTICED);
    POSTED("");
    CALL("root PUT /site {'wait_for_screen':false}", "ok");
    pass(NOTICED);
    POSTED("problem offline pc / ");
    bar.waits_for_screen = true;
    bar_control(true);
    bar_pass(YK_SECOND);
    CALL("root PUT /site {'wait_for_screen':false}", "403 forbidden");
    ck_assert(yk_flag_of(trace_get("root GET /state", "site"), "wait_for_screen"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        no_remedy_for_a_box_names_a_command_a_unit_or_a_path,
        staff_can_follow_the_remedy_of_every_fault,
        a_remedy_that_erases_uploads_says_to_download_them_first,
        views_and_alerts_replace_the_advice_of_a_node_on_a_box,
        a_node_on_another_host_keeps_its_advice,
        a_page_with_a_login_form_is_not_called_a_camera,
        a_camera_gets_no_advice_for_web_pages,
        a_screens_own_fault_does_not_name_another_rooms_source,
        a_limited_account_gets_a_screens_report_in_no_wording,
        a_limited_account_gets_the_report_of_its_source_and_a_step_for_its_role,
        an_offline_box_needs_no_shell,
        a_new_warning_is_shown_but_is_no_problem,
        a_reduced_picture_raises_no_alert,
        a_server_on_a_box_reports_its_database_without_a_shell,
        a_caller_from_the_web_is_sent_to_settings,
        an_admin_can_ignore_unused_sources_unless_the_configuration_does,
        NULL};

    return suite_main("control_remedies", tests);
}

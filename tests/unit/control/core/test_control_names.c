/* Names in the API: how they are found, which new ones are refused, and what stays hidden. */
#include "base/members.h"
#include "control/body.h"
#include "control/core/matrix.h"
#include "unit/control_trace.h"

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define TEXT(call) json_string_value(trace_get(call, "text"))

/* Restarts control with a record as an earlier release could store it. */
static void store(const char *table, const char *key, json_t *record)
{
    bar_pass(YK_SECOND);
    json_object_set_new(yk_object_in(json_object_get(bar.disk, "records"), table), key, record);
    bar_control(true);
    bar_pass(YK_SECOND);
}

START_TEST(names_are_found_as_people_type_them)
{
    trace_open();
    CALL("root PUT /screens/patio {'name':' Caf\u00e9 \u2013 Joe\u2019s '}", "ok");
    STATE("root", "screens", "name", "Caf\u00e9 \u2013 Joe\u2019s Seat TV 1 TV 2 TV 10");
    CALL(SWITCH("marc", "CAFE\u0301 - JOE\\u0027S", "\u00a0satellite"), "patio>sat saved");
    CALL(SWITCH("marc", "cafe\u0301 -*", "NEWS "), "patio>news saved");
    CALL(SWITCH("MARC", " Room: bar ", "pc"), "tv-1>pc saved, tv-2>pc saved, tv-10>pc saved");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "account"), "marc");
    CALL("marc PUT /salvos/%20Stra%C3%9Fe%20 {'record':['tv 1']}", "ok");
    CALL("marc PUT /salvos/STRASSE {'ask':true}", "ok");
    STATE("root", "salvos", "name", "Stra\u00dfe");
    CALL("anna POST /salvos/strasse/run", "tv-1>pc saved");
}
END_TEST

START_TEST(an_alias_comes_after_current_names_and_matches_no_pattern)
{
    trace_open();
    CALL("root PUT /screens/tv-1 {'name':'Left'}", "ok");
    CALL("root PUT /sources/sat {'name':'Sports'}", "ok");
    CALL(SWITCH("marc", "TV 1", "satellite"), "tv-1>sat saved");
    CALL("root PUT /screens/tv-1 {'name':'Corner'}", "ok");
    bar_pass(3 * YK_SECOND);
    CALL(SWITCH("marc", "tv 1", "pc"), "tv-1>pc saved");
    CALL(SWITCH("marc", "Left", "pc"), "404 unknown");
    CALL(SWITCH("marc", "TV *", "news"), "tv-2>news saved, tv-10>news saved");
    CALL("root PUT /screens/tv-2 {'name':'tv 1'}", "ok");
    CALL(SWITCH("marc", "TV 1", "sat"), "tv-2>sat saved");
}
END_TEST

START_TEST(a_node_that_cannot_be_renamed_keeps_its_name_as_an_alias)
{
    trace_open();
    bar_node("tv-1")->traits.can = 0;
    bar_describe("tv-1");
    bar_pass(3 * YK_SECOND);
    CALL("root PUT /screens/tv-1 {'name':'Left'}", "ok");
    bar_pass(3 * YK_SECOND);
    CALL(SWITCH("marc", "TV 1", "sat"), "tv-1>sat saved");
}
END_TEST

START_TEST(an_exact_name_wins_over_a_pattern)
{
    trace_open();
    CALL("root PUT /screens/tv-1 {'name':'5* Lounge'}", "ok");
    CALL("root PUT /screens/tv-2 {'name':'5th Lounge'}", "ok");
    CALL("root PUT /screens/patio {'name':'Room: Bar'}", "ok");
    CALL(SWITCH("marc", "5* lounge", "sat"), "tv-1>sat saved");
    CALL(SWITCH("marc", "5* L*", "pc"), "tv-1>pc saved, tv-2>pc saved");
    CALL(SWITCH("marc", "Room: Bar", "sat"), "patio>sat saved");
    CALL(SWITCH("marc", "Room:*", "pc"), "patio>pc saved");
    CALL("marc PUT /salvos/one {'lines':[{'screen':'5* Lounge','source':'news'}]}", "ok");
    CALL("marc POST /salvos/one/run", "tv-1>news saved");
    store("settings", "patio", json_pack("{s:s}", "name", "room:Bar"));
    store("settings", "tv-10", json_pack("{s:s}", "name", "*"));
    ck_assert_uint_eq(json_array_size(trace_get(SWITCH("marc", "*", "sat"), "results")), 4);
    ck_assert_uint_eq(json_array_size(trace_get(SWITCH("marc", "room:Bar", "pc"), "results")), 3);
}
END_TEST

START_TEST(new_look_alikes_and_dot_segments_are_refused)
{
    static const char *const paths[] = {"rooms/Yard", "salvos/close", "accounts/anna",
                                        "screens/tv-1", "sources/sat"};
    static const char *const taken[] = {"BAR ", "\uff2fpen", "Marc", "tv\u00a02", "NEWS"};
    static const char *const invalid[] = {".", "..", " .. ", "\u200b", "a\\nb"};

    trace_open();
    CALL("root PUT /rooms/Yard {}", "ok");
    CALL("root PUT /salvos/open {'record':['*']}", "ok");
    CALL("root PUT /salvos/close {'record':['*']}", "ok");
    for (size_t i = 0; i < COUNT(paths); i++) {
        ANSWER(bar_call("root PUT /%s {'name':'%s'}", paths[i], taken[i]), "400 twice");
        for (size_t j = 0; j < COUNT(invalid); j++) {
            ANSWER(bar_call("root PUT /%s {'name':'%s'}", paths[i], invalid[j]), "400 syntax");
        }
    }
    CALL("root PUT /rooms/%2E%2E {}", "400 syntax");
    CALL("root PUT /rooms/%20 {}", "400 syntax");
    CALL("root PUT /rooms/bar {'create':true}", "400 twice");
    CALL("root PUT /rooms/Den {'create':true}", "ok");
    CALL("root PUT /accounts/ROOT {'role':'viewer'}", "400 syntax");
    CALL("root PUT /accounts/anna {'name':' root'}", "400 syntax");
    CALL("root PUT /screens/tv-1 {'name':'*'}", "400 syntax");
    CALL("root PUT /screens/tv-1 {'name':'TV 2'}", "400 twice");
    CALL("root PUT /screens/tv-1 {'name':'Tv-2'}", "400 twice");
    CALL("root PUT /screens/patio {'name':'TV 2'}", "ok"); /* in another room */
    CALL("root PUT /screens/tv-1 {'name':'News'}", "ok");  /* of a source */
}
END_TEST

START_TEST(stored_look_alikes_open_and_can_be_renamed)
{
    trace_open();
    store("rooms", "bar", json_pack("{s:[s], s:[]}", "screens", "patio", "sources"));
    store("rooms", "..", json_pack("{s:[], s:[]}", "screens", "sources"));
    store("accounts", "Anna", json_pack("{s:s}", "role", "viewer"));
    store("settings", "patio", json_pack("{s:s}", "name", "tv 2"));
    CALL(SWITCH("marc", "room:bar", "sat"), "patio>sat saved");
    CALL(SWITCH("marc", "tv 2", "pc"), "patio>pc saved");
    CALL(SWITCH("marc", "TV 2", "pc"), "tv-2>pc saved");
    CALL(SWITCH("marc", "Tv 2", "pc"), "404 unknown");
    CALL(SWITCH("marc", "room:BAR", "sat"), "404 unknown");
    CALL(SWITCH("anna", "room:bar", "sat"), "tv-1>sat saved, tv-2>sat saved, tv-10>sat saved");
    CALL(SWITCH("ANNA", "tv-1", "sat"), "403 forbidden");
    ck_assert_str_eq(trace_members(trace_get("root PUT /rooms/BAR {}", "near"), NULL), "Bar bar");
    CALL("root PUT /accounts/marc {'rooms':['BAR']}", "404 unknown");
    CALL("root DELETE /accounts/ANNA", "404 unknown");
    CALL("root PUT /screens/patio {'name':'tv 2','note':'kept'}", "ok");
    CALL("root PUT /rooms/bar {'name':'BAR'}", "400 twice");
    CALL("root PUT /rooms/bar {'name':'Yard'}", "ok");
    CALL("root PUT /rooms/..%20 {'name':'Attic'}", "ok");
    CALL("root PUT /accounts/Anna {'name':'Annie'}", "ok");
    STATE("root", "rooms", "name", "Attic Bar Yard");
    CALL("root GET /rooms/BAR", "ok");
}
END_TEST

START_TEST(named_screens_leave_their_rooms)
{
    trace_open();
    CALL("root PUT /rooms/Yard {'screens':['patio','seat']}", "ok");
    CALL("root PUT /rooms/Den {'screens':['TV 1','Patio','tv 10']}", "ok");
    ck_assert_str_eq(trace_members(trace_get("root GET /rooms/bar", "screens"), NULL), "tv-2");
    ck_assert_str_eq(trace_members(trace_get("root GET /rooms/yard", "screens"), NULL), "seat");
    CALL("root PUT /rooms/den {'screens':['room:den','tv-2']}", "ok");
    STATE("root", "screens", "room", "Den Yard Den Den Den");
}
END_TEST

static void hide(const char *name)
{
    trace_open();
    if (name != NULL) {
        ANSWER(bar_call("root PUT /screens/patio {'name':'%s'}", name), "ok");
        ANSWER(bar_call("root PUT /sources/pc {'name':'%s'}", name), "ok");
        ANSWER(bar_call("root PUT /rooms/%s {'screens':['patio'],'sources':['pc']}", name), "ok");
        ANSWER(bar_call("root PUT /salvos/%s {'record':['patio']}", name), "ok");
        ANSWER(bar_call("root PUT /accounts/%s {'role':'viewer'}", name), "ok");
        CALL("root PUT /locks {'screens':['patio']}", "ok");
    }
}

/* Returns a new list with Anna's answers to all calls that take a name. */
static json_t *ask_about(const char *name)
{
    static const char *const calls[][2] = {
        {"POST /switch {'source':'sat','screens':['", "']}"},
        {"POST /switch {'source':'sat','partial':true,'screens':['tv-1','", "']}"},
        {"POST /switch {'source':'sat','screens':['room:", "']}"},
        {"POST /switch {'screens':['tv-1'],'dry':true,'source':'", "'}"},
        {"POST /identify {'screens':['", "']}"},
        {"PUT /locks {'screens':['", "']}"},
        {"DELETE /locks/", ""},
        {"PUT /screens/", " {'note':'x'}"},
        {"PUT /sources/", " {'note':'x'}"},
        {"GET /log {'screen':'", "'}"},
        {"GET /rooms/", ""},
        {"GET /accounts/", ""},
        {"PUT /accounts/", " {'password':'x'}"},
        {"GET /salvos/", ""},
        {"DELETE /salvos/", ""},
        {"POST /salvos/", "/run"},
        {"PUT /salvos/", " {'ask':true}"},
        {"PUT /salvos/", " {'name':'mine','record':['tv-1']}"},
        {"PUT /salvos/new {'record':['", "']}"},
        {"PUT /salvos/new {'lines':[{'source':null,'screen':'room:", "'}]}"},
        {"PUT /salvos/new {'lines':[{'screen':'tv-1','source':'", "'}]}"},
    };
    json_t *answers = json_array();

    for (size_t i = 0; i < COUNT(calls); i++) {
        json_t *answer = bar_wait(bar_call("anna %s%s%s", calls[i][0], name, calls[i][1]));

        json_array_append_new(answers, json_pack("[s, O]", calls[i][0], answer));
    }
    return answers;
}

START_TEST(a_name_of_other_rooms_is_answered_like_one_that_does_not_exist)
{
    static const char *const names[][2] = {
        {"Vault", "Vault"}, {"Vault", "VAULT"}, {"Vault", "Vaul"}, {"V[1]", "V[1]"}};

    for (size_t i = 0; i < COUNT(names); i++) {
        json_t *hidden, *absent;

        hide(names[i][0]);
        hidden = ask_about(names[i][1]);
        hide(NULL);
        absent = ask_about(names[i][1]);
        for (size_t j = 0; j < json_array_size(hidden); j++) {
            char *a = json_dumps(json_array_get(hidden, j), 0);
            char *b = json_dumps(json_array_get(absent, j), 0);

            ck_assert_str_eq(a, b);
            free(a);
            free(b);
        }
        json_decref(hidden);
        json_decref(absent);
    }
    hide("Vault");
    CALL("anna PUT /salvos/Vault {'record':['tv-1']}", "403 forbidden");
    ck_assert_str_eq(TEXT("anna PUT /salvos/vault {'record':['tv-1']}"),
                     "the name vault is already in use; choose another");
    CALL("root POST /salvos/Vault/run", "patio> saved");
}
END_TEST

START_TEST(one_device_is_read_by_id_or_name_as_the_state_has_it)
{
    static const char *const reads[][3] = {{"/screens/tv-1", "screens", "screen"},
                                           {"/screens/tv%201", "screens", "screen"},
                                           {"/sources/KEYS", "sources", "source"}};

    trace_open();
    for (size_t i = 0; i < sizeof reads / sizeof *reads; i++) {
        json_t *one = json_copy(bar_wait(bar_call("anna GET %s", reads[i][0])));

        ck_assert_str_eq(yk_text_of(one, "type"), reads[i][2]);
        json_object_del(one, "type");
        json_object_del(one, "v");
        json_object_del(one, "status");
        ck_assert(json_equal(one, json_array_get(trace_get("anna GET /state", reads[i][1]), 0)));
        json_decref(one);
    }
    CALL("root PUT /rooms/Terrace {'screens':['patio'],'sources':['pc']}", "ok");
    CALL("anna GET /screens/patio", "404 unknown");
    CALL("anna GET /sources/pc", "404 unknown");
    CALL("root GET /screens/sat", "404 unknown");
    ck_assert_str_eq(json_string_value(trace_get("anna GET /screens/patioo", "text")),
                     "patioo: no such screen; check the ID or name");
}
END_TEST

START_TEST(a_wrong_method_is_told_the_right_ones)
{
    trace_open();
    CALL("root GET /switch", "404 unknown");
    ck_assert_str_eq(
        json_string_value(trace_get("root HEAD /rooms/Bar", "text")),
        "wrong method: this endpoint takes only GET, PUT, DELETE; see /api/v1/openapi.json");
    ck_assert_ptr_nonnull(
        strstr(json_string_value(trace_get("root GET /swatch", "text")), "unknown endpoint"));
}
END_TEST

START_TEST(a_panel_has_no_numbers_for_other_rooms)
{
    static struct yk_matrix matrix = {.account = "ANNA"};
    json_t *problem = NULL;

    trace_open();
    bar_pass(15 * YK_SECOND);
    matrix.control = bar.control;
    ck_assert_int_eq(yk_matrix_access(&matrix), YK_MATRIX_OPEN);
    ck_assert_uint_eq(yk_matrix_number(&matrix, " tv 1", &problem), 2);
    ck_assert_ptr_null(problem);
    ck_assert_str_eq(yk_matrix_id(&matrix, YK_ROLE_CONSUMER, 2), "tv-1");
    ck_assert_ptr_null(yk_matrix_id(&matrix, YK_ROLE_CONSUMER, 1));
}
END_TEST

START_TEST(a_hidden_source_in_the_log_differs_from_none)
{
    const json_t *line;

    hide("Vault");
    CALL(SWITCH("root", "tv-1", "pc"), "tv-1>pc forbidden");
    line = json_array_get(json_object_get(NEWEST_ROW("anna"), "lines"), 0);
    ck_assert(json_is_null(json_object_get(line, "source")) && yk_flag_of(line, "source_hidden"));
    CALL("root POST /switch {'screens':['tv-1'],'source':null}", "tv-1> saved");
    line = json_array_get(json_object_get(NEWEST_ROW("anna"), "lines"), 0);
    ck_assert_ptr_null(json_object_get(line, "source_hidden"));
}
END_TEST

START_TEST(a_number_with_a_zero_fraction_is_an_integer)
{
    static const char given[] = "{\"a\":40.0,\"b\":[{\"c\":-2e3},40.5,1e300,\"1.0\"]}";
    struct yk_refusal why;
    json_t *body = yk_body_parse(given, strlen(given), &why), *almost = json_real(0.58 * 100);

    ck_assert_str_eq(YK_SHOWN(body), "{\"a\":40,\"b\":[{\"c\":-2000},40.5,1e300,\"1.0\"]}");
    ck_assert_str_eq(YK_SHOWN(almost), "57.99999999999999");
    json_decref(body);
    json_decref(almost);
}
END_TEST

START_TEST(a_mistake_in_a_body_has_its_place_and_cause)
{
    static const char *const bodies[][2] = {
        {"{'a': 1}", "line 1, column 2: invalid quotation mark"},
        {"{\u201ca\u201d: 1}", "line 1, column 2: invalid quotation mark"},
        {"{\"a\": 1,\n}", "line 2, column 1: extra comma"},
        {"{\"a\": 1 \"b\": 2}", "line 1, column 9: missing comma"},
        {"{\"a\": True}", "line 1, column 7: unquoted string"},
        {"{\"a\": [1", "line 1, column 8: unexpected end"},
        {"{\"a\": 1, \"a\": 2}", "line 1, column 12: duplicate object key"},
        {"{\"a\": \"caf\xe9\"}", "line 1, column 10: not UTF-8"},
        {"{\"a\": \"\\u0000\"}", "a string contains \\u0000"},
        {"{} {}", "line 1, column 4: end of file expected"},
    };
    static const char *const calls[][2] = {
        {"{'lines':[{'screen':'tv-1','source':null},{'screen':1}]}",
         "lines[1].screen: invalid value 1"},
        {"{'lines':[3]}", "lines[0]: invalid value 3; expected a JSON object"},
        {"[1]", "request body: invalid value [1]; expected a JSON object"},
        {"{'screens':['tv-1',2]}", "screens[1]: invalid value 2; expected a string"},
        {"{'source':1}",
         "source: invalid value 1; expected a string of at most 1024 bytes, or null"},
    };
    struct yk_refusal why;
    json_t *after_mark = yk_body_parse("\xef\xbb\xbf{}", 5, &why);

    ck_assert(json_is_object(after_mark));
    json_decref(after_mark);
    for (size_t i = 0; i < COUNT(bodies); i++) {
        ck_assert_ptr_null(yk_body_parse(bodies[i][0], strlen(bodies[i][0]), &why));
        ck_assert_msg(strstr(why.text, bodies[i][1]) != NULL, "%s: %s", bodies[i][0], why.text);
    }
    trace_open();
    for (size_t i = 0; i < COUNT(calls); i++) {
        const char *text =
            yk_text_of(bar_wait(bar_call("root POST /switch %s", calls[i][0])), "text");

        ck_assert_msg(strstr(text, calls[i][1]) != NULL, "%s: %s", calls[i][0], text);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        names_are_found_as_people_type_them,
        an_alias_comes_after_current_names_and_matches_no_pattern,
        a_node_that_cannot_be_renamed_keeps_its_name_as_an_alias,
        an_exact_name_wins_over_a_pattern,
        new_look_alikes_and_dot_segments_are_refused,
        stored_look_alikes_open_and_can_be_renamed,
        a_name_of_other_rooms_is_answered_like_one_that_does_not_exist,
        named_screens_leave_their_rooms,
        one_device_is_read_by_id_or_name_as_the_state_has_it,
        a_wrong_method_is_told_the_right_ones,
        a_panel_has_no_numbers_for_other_rooms,
        a_hidden_source_in_the_log_differs_from_none,
        a_number_with_a_zero_fraction_is_an_integer,
        a_mistake_in_a_body_has_its_place_and_cause,
        NULL,
    };

    return suite_main("control names", tests);
}

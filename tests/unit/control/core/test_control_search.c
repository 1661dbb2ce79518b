/* Which log rows a search finds. tests/control has the search through the database. */
#include "control/core/calls/log_search.h"
#include "unit/control_trace.h"

#define FINDS(account, text, wanted) ck_assert_str_eq(found(account, text, false), wanted)

/* The positions of the matching rows in the log, from 1, oldest first. */
static const char *found(const char *account, const char *text, bool only_failed)
{
    struct yk_rights rights = yk_rights_of(bar.control, account);
    json_t *filter = yk_log_filter_new(&rights, text, only_failed);
    const json_t *log = json_object_get(bar.disk, "log");

    trace[0] = 0;
    for (size_t i = 1; i <= json_array_size(log); i++) {
        if (yk_log_filter_matches(filter, json_array_get(log, json_array_size(log) - i))) {
            yk_append(trace, sizeof trace, " ", "%zu", i);
        }
    }
    json_decref(filter);
    return trace;
}

/* Rows 1 to 3 are the edits of trace_open. */
static void fill_log(void)
{
    trace_open();
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    CALL(SWITCH("marc", "tv-10", "news"), "tv-10>news saved");
    CALL("marc PUT /locks {'screens':['patio'],'reason':'Café \\u201cStraße\\u201d 100%'}", "ok");
    CALL("root PUT /salvos/Secret {'lines':[{'screen':'tv-2','source':null},"
         "{'screen':'patio','source':'pc'}]}",
         "ok");
    CALL("root POST /salvos/Secret/run {'partial':true}", "tv-2> saved, patio>pc locked");
    CALL("root PUT /sources/sat {'name':'Sky'}", "ok");
    bar_pass(YK_SECOND);
}

START_TEST(all_terms_must_match_and_a_number_belongs_to_its_word)
{
    fill_log();
    FINDS("root", "TV 1", "4");
    FINDS("root", "  tv   10 ", "5");
    FINDS("root", "tv-1", "4");
    FINDS("root", "marc news", "5");
    FINDS("root", "anna news", "");
    FINDS("root", "bar marc", "5");
}
END_TEST

START_TEST(current_names_and_displayed_words_are_found)
{
    fill_log();
    FINDS("root", "sky", "4 9");
    FINDS("root", "satellite", "9"); /* only the entry that renamed it */
    FINDS("root", "ran preset", "8");
    FINDS("root", "created preset", "7");
    FINDS("root", "updated source sky", "9");
    json_array_insert_new(json_object_get(bar.disk, "log"), 0,
                          json_pack("{s:s}", "sender", "desk-tv-10-0123456789abcdef"));
    FINDS("root", "keyboard of Bar TV 10", "10");
}
END_TEST

START_TEST(terms_are_folded_text_and_not_patterns_or_json)
{
    fill_log();
    FINDS("root", "CAFE\xcc\x81 \"strasse\"", "6");
    FINDS("root", "%", "6");
    FINDS("root", "*", "");
    FINDS("root", "elapsed_ms", "");
}
END_TEST

START_TEST(a_search_reveals_nothing_of_other_rooms)
{
    fill_log();
    FINDS("root", "patio secret pc", "8");
    ck_assert_str_eq(found("root", "", true), "8");
    FINDS("anna", "", "4 5 8");
    FINDS("anna", "patio", "");
    FINDS("anna", "secret", "");
    FINDS("anna", "pc", "");
    ck_assert_str_eq(found("anna", "", true), "");
    CALL("root PUT /rooms/Office {'sources':['pc']}", "ok");
    CALL(SWITCH("root", "tv-1", "pc"), "tv-1>pc forbidden");
    bar_pass(YK_SECOND);
    ck_assert_str_eq(found("anna", "", true), "11");
    FINDS("anna", "pc", "");
}
END_TEST

START_TEST(the_lines_that_the_filter_finds_are_marked_as_failed)
{
    static const char *const calls[] = {"root GET /log", "anna GET /log"};

    trace_open();
    CALL("marc PUT /locks {'screens':['tv-2']}", "ok");
    bar_wait(
        bar_call("anna POST /switch {'screens':['tv-1','tv-2'],'source':'sat','partial':true}"));
    bar_pass(5 * YK_SECOND);
    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) {
        const json_t *rows = trace_get(calls[i], "rows");

        ck_assert_str_eq(trace_members(json_object_get(json_array_get(rows, 0), "lines"), "failed"),
                         "- true");
        ck_assert_str_eq(trace_members(json_object_get(json_array_get(rows, 1), "lines"), "failed"),
                         "-");
    }
}
END_TEST

START_TEST(invalid_and_overlong_searches_are_refused)
{
    trace_open();
    CALL("root GET /log {'q':'a b c d e f g h i j k l m n o p'}", "ok");
    CALL("root GET /log {'q':'a b c d e f g h i j k l m n o p q'}", "400 syntax");
    ANSWER(bar_call("root GET /log {'q':'é%0199d'}", 0), "ok");
    ANSWER(bar_call("root GET /log {'q':'%0201d'}", 0), "400 syntax");
    CALL("root GET /log {'failed':'yes'}", "400 syntax");
    CALL("root GET /log {'since':'2026-12-24T18:00:00'}", "400 syntax");
    ck_assert_ptr_nonnull(strstr(
        json_string_value(trace_get("root GET /log {'since':'2026-12-24'}", "text")), "RFC 3339"));
    CALL("root GET /log {'since':'1.7e9'}", "ok");
}
END_TEST

START_TEST(settings_and_channels_are_found_as_they_are_shown)
{
    trace_open();
    bar_add_tuner("sat");
    CALL("root PUT /sources/sat {'favourites':[{'channel':'206','name':'Golf'}]}", "ok");
    bar_wait(bar_call("root POST /switch {'screens':['tv-1'],'set':{'mute':true}}"));
    bar_wait(bar_call("root POST /switch {'screens':['tv-2'],'set':{'mute':false}}"));
    bar_wait(bar_call("root POST /switch {'screens':['sat'],'set':{'tv_channel':'206'}}"));
    bar_wait(bar_call("root POST /switch {'screens':['tv-1'],'set':{'fallback':'sat'}}"));
    bar_wait(bar_call("root POST /switch {'screens':['tv-1'],'set':{'captions':true}}"));
    bar_pass(YK_SECOND);
    FINDS("root", "muted", "5 6");
    FINDS("root", "not muted", "6");
    FINDS("root", "channel 206 golf", "7");
    FINDS("root", "fallback satellite", "8");
    FINDS("root", "captions on", "9");
    CALL("root PUT /walls/Arena {'layout':'1x2','screens':['tv-2','tv-10']}", "ok");
    FINDS("root", "arena muted", "6");
}
END_TEST

START_TEST(a_switch_without_a_picture_stays_a_failure)
{
    trace_open();
    bar_wait(bar_call("root POST /switch {'screens':['tv-1'],'set':{'power':'off'}}"));
    bar_pass(YK_SECOND);
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    CALL(SWITCH("anna", "tv-2", "sat"), "tv-2>sat saved");
    bar_pass(YK_SECOND);
    bar_wait(bar_call("root POST /switch {'screens':['tv-1'],'set':{'power':'on'}}"));
    bar_pass(YK_SECOND);
    ck_assert_str_eq(found("anna", "", true), "5");
    FINDS("anna", "tv is off", "5");
    trace_switch_off("news");
    bar_wait(bar_call(SWITCH("anna", "tv-2", "news")));
    bar_pass(YK_SECOND);
    ck_assert_str_eq(found("anna", "anna offline", true), "8");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {all_terms_must_match_and_a_number_belongs_to_its_word,
                                  current_names_and_displayed_words_are_found,
                                  terms_are_folded_text_and_not_patterns_or_json,
                                  a_search_reveals_nothing_of_other_rooms,
                                  the_lines_that_the_filter_finds_are_marked_as_failed,
                                  invalid_and_overlong_searches_are_refused,
                                  settings_and_channels_are_found_as_they_are_shown,
                                  a_switch_without_a_picture_stays_a_failure,
                                  NULL};

    return suite_main("control search", tests);
}

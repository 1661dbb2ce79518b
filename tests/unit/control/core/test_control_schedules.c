/* Editing schedules: what is accepted, who may, and what follows other records. */
#include "control/core/calls/log_search.h"
#include "unit/schedule_trace.h"

#define PROBLEM(name) json_string_value(SCHEDULE(name, "problem"))

static bool is_newest_row_a_failure(void)
{
    struct yk_rights rights = yk_rights_of(bar.control, "root");
    json_t *filter = yk_log_filter_new(&rights, "", true);
    bool matches = yk_log_filter_matches(filter, NEWEST_ROW("root"));

    json_decref(filter);
    return matches;
}

START_TEST(a_schedule_is_normalized_shown_and_logged)
{
    trace_open_venue();
    trace_set_zone("Europe/Berlin");
    CALL("anna GET /events", "ok");
    CALL("marc PUT /schedules/s {'salvo':'open','days':['Sunday','mon','sun'],"
         "'times':['18:00','9:30','09:30']}",
         "ok");
    ck_assert_str_eq(trace_members(SCHEDULE("s", "days"), NULL), "mon sun");
    ck_assert_str_eq(trace_members(SCHEDULE("s", "times"), NULL), "09:30 18:00");
    STATE("anna", "schedules", "salvo", "Open");
    STATE("anna", "schedules", "next_local", "2027-01-17 09:30");
    STATE("anna", "schedules", "next", "1800174600.0");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "summary"), "created schedule s");
    CALL("marc PUT /schedules/s {'date':'2027-01-15','name':'once'}", "ok");
    STATE("anna", "schedules", "days", "-");
    STATE("anna", "schedules", "next_local", "2027-01-15 09:30");
    trace_reach("2027-01-15T08:30Z");
    RAN("once@08:30");

    const json_t *shown = NULL;

    for (size_t i = 0; i < json_array_size(bar.events); i++) {
        const json_t *event = json_array_get(json_array_get(bar.events, i), 1);

        shown =
            json_object_get(event, "schedule") != NULL ? json_object_get(event, "schedule") : shown;
    }
    ck_assert_str_eq(yk_text_of(shown, "next_local"), "2027-01-15 18:00");
    ck_assert_str_eq(yk_text_of(json_object_get(shown, "last"), "text"), "3 of 3 screens");
    trace_reach("2027-01-15T17:00Z");
    STATE("anna", "schedules", "next", "-");
    CALL("marc DELETE /schedules/once", "ok");
    ck_assert_uint_eq(
        json_object_size(json_object_get(json_object_get(bar.disk, "records"), "schedule_runs")),
        0);
}
END_TEST

START_TEST(bad_input_is_refused_with_its_place_and_changes_nothing)
{
    static const char *const cases[][2] = {
        {"'times':['24:00']", "times: \"24:00\" is not a 24-hour time"},
        {"'times':[]", "at least one time"},
        {"'days':['mo']", "days: \"mo\" is not a day of the week"},
        {"'days':[]", "at least one day"},
        {"'date':'2027-02-30'", "not a valid date"},
        {"'date':'2027-01-14'", "in the past at the given time; it is now 2027-01-15 08:00 in UTC"},
        {"'date':'2072-01-14'", "more than 10 years ahead"},
        {"'date':'2027-02-01','days':['mon']", "not both"},
        {"'except':['25.12.2027']", "except: \"25.12.2027\" is not a valid date or range"},
        {"'except':['2027-12-24..26']", "not a valid date or range"},
        {"'except':['2027-12-26..2027-12-24']", "ends before it begins"},
        {"'except':['2027-12-26..2207-12-27']", "more than 10 years ahead"},
        {"'date':'2027-02-01','except':['2027-02-01']", "is also an exception"},
        {"'night_until':'12:00'", "night_until: \"12:00\" is not a time before noon"},
        {"'night_until':'late'", "not a time before noon"},
        {"'salvo':'Opne'", "Opne: unknown preset"},
        {"'name':'Close'", "already in use"},
    };

    trace_open_venue();
    trace_add_schedules();
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        MENTIONS(
            yk_text_of(bar_wait(bar_call("root PUT /schedules/open {%s}", cases[i][0])), "text"),
            cases[i][1]);
    }
    MENTIONS(json_string_value(trace_get("root PUT /schedules/opne {'enabled':false}", "text")),
             "opne: unknown schedule; did you mean open?");
    STATE("root", "schedules", "next_local", "2027-01-16 01:00 2027-01-15 10:00");
    STATE("root", "schedules", "owner", "marc marc");
}
END_TEST

START_TEST(a_schedule_does_only_what_its_owner_could_do_by_hand)
{
    trace_open_venue();
    CALL("root PUT /accounts/till {'role':'staff'}", "ok");
    CALL("root PUT /salvos/All {'lines':[{'screen':'*','source':'pc'}]}", "ok");
    CALL("root PUT /salvos/Patio {'lines':[{'screen':'patio','source':'pc'}]}", "ok");
    CALL("till PUT /schedules/s {'salvo':'All','times':['09:00']," DAILY "}", "403 forbidden");
    CALL("anna PUT /schedules/s {'salvo':'Patio','times':['09:00']," DAILY "}", "404 unknown");
    CALL("anna PUT /schedules/s {'salvo':'All','times':['09:00']," DAILY "}", "ok");
    CALL("root PUT /schedules/all {'salvo':'All','times':['23:00']," DAILY "}", "ok");
    CALL("root PUT /schedules/patio {'salvo':'Patio','times':['23:00']," DAILY "}", "ok");
    STATE("anna", "schedules", "may_edit", "false true");
    CALL("anna PUT /schedules/all {'enabled':false}", "403 forbidden");
    CALL("anna DELETE /schedules/all", "403 forbidden");
    CALL("anna DELETE /schedules/patio", "404 unknown");
    CALL("anna PUT /schedules/patio {'salvo':'All','times':['09:00']," DAILY "}", "403 forbidden");
    CALL("anna PUT /locks {'screens':['tv-1'],'minutes':120}", "ok");
    CALL("marc PUT /locks {'screens':['tv-2'],'minutes':120}", "ok");
    trace_reach("2027-01-15T09:00Z");
    SENT("tv-10>pc");
    ck_assert_str_eq(LAST("s", "result"), "partial");
    ck_assert_str_eq(LAST("s", "text"), "1 of 3 screens; 2 locked");
    CALL("marc PUT /schedules/all {'enabled':false}", "ok");
    CALL("marc PUT /schedules/patio {'times':['22:00']}", "ok");
    STATE("root", "schedules", "owner", "root marc anna");
}
END_TEST

START_TEST(it_follows_renames_and_says_what_was_deleted)
{
    trace_open_venue();
    trace_add_schedules();
    CALL("root PUT /salvos/Open {'name':'Morning'}", "ok");
    CALL("root PUT /accounts/marc {'name':'marcus'}", "ok");
    trace_reach("2027-01-15T10:00Z");
    RAN("open@10:00");
    CALL("marcus PUT /schedules/open {'name':'morning'}", "ok");
    CALL("root DELETE /salvos/Close", "ok");
    MENTIONS(PROBLEM("close"), "preset Close was deleted");
    trace_reach("2027-01-16T01:00Z");
    RAN("close!");
    STATE("root", "notes", "what", "open schedules");
    ck_assert_str_eq(LAST("close", "result"), "failed");
    MENTIONS(yk_text_of(NEWEST_ROW("root"), "summary"),
             "schedule close did not run at 2027-01-16 01:00: preset Close was deleted");
    ck_assert(is_newest_row_a_failure());
    CALL("root DELETE /schedules/close", "ok");
    ck_assert(!is_newest_row_a_failure());
    CALL("root PUT /accounts/marcus {'role':'staff'}", "ok");
    MENTIONS(PROBLEM("morning"), "marcus may no longer");
    CALL("root DELETE /accounts/marcus", "ok");
    trace_reach("2027-01-16T10:00Z");
    RAN("morning!");
    MENTIONS(PROBLEM("morning"), "marcus no longer has an account");
    CALL("anna PUT /schedules/morning {'enabled':true}", "ok");
    trace_reach("2027-01-17T10:00Z");
    RAN("morning@10:00");
    STATE("root", "notes", "what", "open");
}
END_TEST

START_TEST(what_was_due_before_an_edit_is_not_caught_up)
{
    trace_open_venue();
    trace_add_schedules();
    CALL("marc PUT /schedules/open {'enabled':false}", "ok");
    STATE("root", "schedules", "next_local", "2027-01-16 01:00 -");
    trace_reach("2027-01-15T11:00Z");
    CALL("marc PUT /schedules/open {'enabled':true}", "ok");
    CALL("marc PUT /schedules/close {'times':['10:30']}", "ok");
    trace_restart();
    RAN("");
    STATE("root", "schedules", "next_local", "2027-01-16 10:30 2027-01-16 10:00");
}
END_TEST

START_TEST(a_run_needs_a_working_source_but_not_every_setting)
{
    trace_open_venue();
    CALL("root PUT /salvos/Close "
         "{'lines':[{'screen':'room:Bar','source':'news','set':{'mute':true}}]}",
         "ok");
    trace_add_schedules();
    trace_switch_off("sat");
    trace_reach("2027-01-15T10:00Z");
    ck_assert_str_eq(LAST("open", "result"), "partial");
    ck_assert_str_eq(LAST("open", "text"), "0 of 3 screens; 3 with a failed source");
    bar_node("tv-1")->traits.can &= ~YK_SETTING_BIT(YK_SETTING_MUTE);
    bar_describe("tv-1");
    trace_reach("2027-01-16T01:00Z");
    ck_assert_str_eq(LAST("close", "text"), "3 of 3 screens; skipped on 1 without support: mute");
    ck_assert_str_eq(LAST("close", "result"), "ok");
    ck_assert(!is_newest_row_a_failure());
    SHOWS("tv-1", "news");
    trace_leap("2027-01-16T09:50Z");
    CALL("marc PUT /locks {'screens':['*']}", "ok");
    trace_reach("2027-01-16T10:00Z");
    ck_assert_str_eq(LAST("open", "result"), "failed");
}
END_TEST

START_TEST(nothing_runs_in_an_unknown_zone)
{
    trace_open_venue();
    trace_add_schedules();
    trace_set_zone("Europe/Lisboa");
    trace_reach("2027-01-15T10:00Z");
    RAN("");
    MENTIONS(PROBLEM("open"), "unknown time zone Europe/Lisboa");
    trace_set_zone("Europe/Lisbon");
    RAN("open@10:00");
}
END_TEST

START_TEST(a_deletion_names_the_schedules_to_those_who_can_edit_them)
{
    trace_open_venue();
    trace_add_schedules();
    CALL("root PUT /accounts/sam {'role':'staff'}", "ok");
    ck_assert_str_eq(trace_members(trace_get("root DELETE /salvos/Close", "schedules"), NULL),
                     "close");
    bar_pass(YK_SECOND);
    MENTIONS(trace_members(trace_get("marc GET /state", "notes"), "text"),
             "schedule close: preset Close was deleted");
    STATE("sam", "notes", "what", "open");
    STATE("anna", "notes", "what", "open");
    ck_assert_str_eq(trace_members(trace_get("root DELETE /accounts/marc", "schedules"), NULL),
                     "open close");
    MENTIONS(trace_members(trace_get("root GET /state", "notes"), "text"), "; also check close");
}
END_TEST

START_TEST(a_night_belongs_to_its_evening_also_for_exceptions)
{
    trace_open_venue();
    trace_set_zone("Europe/Berlin");
    trace_leap("2027-03-12T08:00Z"); /* Friday */
    CALL("marc PUT /schedules/s {'salvo':'Close','days':['sat'],'times':['02:30','22:00'],"
         "'night_until':'6:00','except':['2027-04-03..2027-04-10','2027-03-13','2027-03-13']}",
         "ok");
    /* A client of 0.2.0 writes all that it knows. */
    CALL("marc PUT /schedules/s {'salvo':'Close','days':['sat'],'date':null,"
         "'times':['02:30','22:00'],'enabled':true}",
         "ok");
    ck_assert_str_eq(trace_members(SCHEDULE("s", "times"), NULL), "02:30 22:00");
    ck_assert_str_eq(trace_members(SCHEDULE("s", "except"), NULL),
                     "2027-03-13 2027-04-03..2027-04-10");
    STATE("root", "schedules", "next_local", "2027-03-20 22:00");
    trace_reach("2027-03-20T21:00Z");
    bar_control(false);
    trace_leap("2027-03-21T09:00Z");
    trace_restart();
    RAN("s@21:00 s@09:00");
    trace_reach("2027-03-27T21:00Z");
    trace_reach("2027-03-28T01:00Z"); /* this night has no 02:30 */
    RAN("s@21:00 s@01:00");
    trace_reach("2027-04-11T06:00Z");
    STATE("root", "schedules", "next_local", "2027-04-17 22:00");
    CALL("marc PUT /schedules/s {'except':[]}", "ok");
    RAN("");
    CALL("marc PUT /schedules/s {'night_until':null}", "ok");
    STATE("root", "schedules", "next_local", "2027-04-17 02:30");
}
END_TEST

#define CONFLICTS(who, name, member) \
    trace_members(trace_get(who " GET /schedules/" name, "conflicts"), member)

START_TEST(two_schedules_that_disagree_about_a_screen_are_warned_of)
{
    trace_open_venue();
    CALL("root PUT /rooms/Snug {'screens':['tv-10']}", "ok");
    CALL("root PUT /salvos/Quiet {'lines':[{'screen':'room:Snug','set':{'volume':5}},"
         "{'screen':'tv-1','source':'sat'}]}",
         "ok");
    CALL("marc PUT /schedules/a {'salvo':'Open','times':['01:00'],'days':['sat']}", "ok");
    CALL("marc PUT /schedules/b {'salvo':'Close','times':['01:00'],'days':['fri']}", "ok");
    CALL("marc PUT /schedules/c {'salvo':'Quiet','times':['01:00'],'days':['sat']}", "ok");
    STATE("root", "schedules", "conflicts", "[] [] []");
    ck_assert_str_eq(
        trace_members(trace_get("marc PUT /schedules/b {'night_until':'06:00'}", "conflicts"),
                      "text"),
        "schedules a and b set TV 1 in Bar and 1 more differently (source) at 2027-01-16 01:00, "
        "and b "
        "wins; change a time or a preset "
        "schedules b and c set TV 1 in Bar differently (source) at 2027-01-16 01:00, and c wins; "
        "change a time or a preset");
    CALL("marc PUT /schedules/b {'except':['2027-01-15']}", "ok");
    ck_assert_str_eq(CONFLICTS("anna", "a", "time_local"), "2027-01-23 01:00");
    trace_reach("2027-01-23T01:00Z");
    ck_assert_str_eq(CONFLICTS("anna", "a", "time_local"), "2027-01-30 01:00");
    CALL("marc PUT /schedules/b {'enabled':false}", "ok");
    ck_assert_ptr_null(trace_get("root PUT /salvos/Open {'lines':[{'screen':'room:Bar','set':"
                                 "{'volume':40}}]}",
                                 "notes"));
    MENTIONS(trace_members(trace_get("root PUT /salvos/Open {'lines':[{'screen':'*','set':"
                                     "{'volume':40}}]}",
                                     "notes"),
                           "text"),
             "schedules a and c set TV 10 in Snug differently (volume)");
    ck_assert_str_eq(CONFLICTS("anna", "a", "screen"), "");
    ck_assert_str_eq(
        trace_members(trace_get("root PUT /rooms/Snug {'screens':['tv-2']}", "notes"), "what"),
        "schedule-conflict");
    ck_assert_str_eq(CONFLICTS("marc", "c", "screen"), "tv-2");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_schedule_is_normalized_shown_and_logged,
                                  bad_input_is_refused_with_its_place_and_changes_nothing,
                                  a_schedule_does_only_what_its_owner_could_do_by_hand,
                                  it_follows_renames_and_says_what_was_deleted,
                                  what_was_due_before_an_edit_is_not_caught_up,
                                  a_run_needs_a_working_source_but_not_every_setting,
                                  nothing_runs_in_an_unknown_zone,
                                  a_deletion_names_the_schedules_to_those_who_can_edit_them,
                                  a_night_belongs_to_its_evening_also_for_exceptions,
                                  two_schedules_that_disagree_about_a_screen_are_warned_of,
                                  NULL};

    return suite_main("control schedules", tests);
}

/* A source is offered only where an admin has put it, and a computer or a desktop only as such
 * (docs/reference/switching.md#sources-without-a-room). */
#include "control/core/model/laptop_link.h"
#include "unit/schedule_trace.h"

#define SETTLE() bar_pass(2 * YK_SECOND)
/* Anna has only the Bar. */
#define OFFERED() STATE("anna", "sources", "id", "keys news pc sat")
#define WITHHELD() STATE("anna", "sources", "id", "keys news sat")
#define EVERYWHERE(id) "{'id':'" id "','role':'source','everywhere':true}"

enum way { INPUT_PORT, LINKED_PORT, DESKTOP, WAYS };

static void describe_pc(bool is_private, yk_faults faults)
{
    bar_node("pc")->traits.is_private = is_private;
    bar_node("pc")->trait_faults = faults;
    bar_describe("pc");
    SETTLE();
}

static const char *port_of(enum way way)
{
    return way == INPUT_PORT ? "pc-input" : "seat";
}

static void make_computer(enum way way)
{
    if (way == INPUT_PORT) {
        trace_switch_off("seat");
        bar_node("seat")->id = "pc-input";
        bar_power("pc-input", true);
        SETTLE();
    } else if (way == LINKED_PORT) {
        CALL("root PUT /screens/seat {'belongs':'pc'}", "ok");
    } else {
        describe_pc(true, YK_NO_FAULTS);
    }
}

static void report_encoder(enum yk_laptop_report_kind kind)
{
    struct yk_laptop_report report = {.kind = kind, .source = yk_id_from("pc")};

    bar_step(
        (struct yk_control_input){.kind = YK_CONTROL_LAPTOP_REPORT, .as.laptop_report = &report});
}

static void forget_pc(void)
{
    trace_switch_off("pc");
    CALL("root PUT /sources/pc {'number':null}", "ok");
}

/* Restarts control on the records that 0.10.0 would have written. */
static void store_as_0_10_0(const char *source, bool has_choice)
{
    json_t *records = nullptr, *settings = nullptr;

    SETTLE();
    bar_control(false);
    records = json_object_get(bar.disk, "records");
    settings = json_object_get(json_object_get(records, "settings"), source);
    ck_assert(json_object_del(json_object_get(json_object_get(records, "devices"), source),
                              "opt_in") == 0);
    json_object_del(settings, "for_computer");
    if (!has_choice) {
        json_object_del(settings, "everywhere");
    }
    bar_control(true);
    SETTLE();
}

static void end_computer(enum way way)
{
    if (way == INPUT_PORT) {
        trace_switch_off("pc-input");
        CALL("root PUT /screens/pc-input {'number':null}", "ok");
    } else if (way == LINKED_PORT) {
        CALL("root PUT /screens/seat {'belongs':null}", "ok");
    } else {
        describe_pc(false, YK_NO_FAULTS);
    }
}

START_TEST(a_room_gets_a_new_source_only_from_an_admin)
{
    for (int is_listed_first = 0; is_listed_first <= 1; is_listed_first++) {
        trace_open();
        forget_pc();
        if (is_listed_first) {
            CALL("root PUT /devices {'devices':[{'id':'pc','role':'source'}]}", "ok");
            WITHHELD();
        }
        bar_power("pc", true);
        SETTLE();
        WITHHELD();
        trace_restart();
        CALL(SWITCH("anna", "tv-1", "pc"), "404 unknown");
        CALL("anna GET /sources/pc/preview", "404 unknown");
        CALL(SWITCH("marc", "tv-1", "pc"), "tv-1>pc saved");
        CALL("root PUT /sources/pc {'everywhere':true}", "ok");
        CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc saved");
    }
}
END_TEST

START_TEST(one_call_offers_sources_in_all_rooms)
{
    trace_open();
    forget_pc();
    make_computer(INPUT_PORT);
    CALL("root PUT /rooms/Deck {'create':true,'sources':['news','sat']}", "ok");
    CALL("root PUT /devices {'devices':[" EVERYWHERE("news") "," EVERYWHERE("?") "]}",
         "400 syntax");
    STATE("anna", "sources", "id", "keys");
    CALL("root PUT /devices {'devices':[" EVERYWHERE("news") "," EVERYWHERE("pc") "," EVERYWHERE(
             "sat") "]}",
         "ok");
    bar_power("pc", true);
    SETTLE();
    OFFERED();
}
END_TEST

static bool is_withheld(const char *id)
{
    const uint64_t ticket =
        bar_call("root PUT /devices {'dry':true,'devices':[{'id':'%s','role':'source'}]}", id);

    return json_is_true(json_object_get(bar_wait(ticket), "withheld"));
}

START_TEST(a_dry_run_says_whether_limited_accounts_lack_a_source)
{
    trace_open();
    CALL("root PUT /rooms/Bar {'sources':['sat']}", "ok");
    CALL("root PUT /sources/pc {'everywhere':false}", "ok");
    ck_assert(is_withheld("pc") && is_withheld("unheard"));
    ck_assert(!is_withheld("sat") && !is_withheld("news"));
}
END_TEST

START_TEST(a_stored_source_stays_offered_and_so_does_its_successor)
{
    trace_open();
    store_as_0_10_0("sat", false);
    forget_pc();
    bar_power("pc", true);
    CALL("root PUT /sources/sat {'note':'saved again'}", "ok");
    SETTLE();
    trace_restart();
    WITHHELD();
    trace_switch_off("sat");
    CALL("root PUT /sources/pc {'replaces':'sat'}", "ok");
    STATE("anna", "sources", "id", "keys news pc");
}
END_TEST

START_TEST(a_stored_computer_stays_offered)
{
    for (enum way way = 0; way < WAYS; way++) {
        trace_open();
        make_computer(way);
        store_as_0_10_0("pc", true);
        OFFERED();
        trace_restart();
        OFFERED();
    }
}
END_TEST

START_TEST(all_rooms_lapses_until_an_admin_chooses_it_again)
{
    enum origin { CHOSEN, STORED_CHOICE, STORED_DEFAULT, ORIGINS };

    for (enum origin origin = 0; origin < ORIGINS; origin++) {
        for (enum way way = 0; way < WAYS; way++) {
            trace_open();
            CALL("root PUT /sources/pc {'everywhere':true}", "ok");
            if (origin != CHOSEN) {
                store_as_0_10_0("pc", origin == STORED_CHOICE);
            }
            OFFERED();
            make_computer(way);
            WITHHELD();
            trace_restart();
            WITHHELD();
            end_computer(way);
            WITHHELD();
            trace_restart();
            WITHHELD();
            CALL("root PUT /sources/pc {'everywhere':true}", "ok");
            OFFERED();
        }
    }
}
END_TEST

START_TEST(all_rooms_lapses_when_a_computer_replaces_the_source)
{
    for (int is_stored = 0; is_stored <= 1; is_stored++) {
        for (enum way way = 0; way < WAYS; way++) {
            trace_open();
            if (is_stored) {
                store_as_0_10_0("sat", false);
            }
            make_computer(way);
            CALL("root PUT /sources/pc {'everywhere':true}", "ok");
            trace_switch_off("sat");
            CALL("root PUT /sources/pc {'replaces':'sat'}", "ok");
            STATE("anna", "sources", "id", "keys news");
        }
    }
}
END_TEST

START_TEST(a_choice_for_a_desktop_does_not_cover_the_next_one)
{
    trace_open();
    make_computer(DESKTOP);
    CALL("root PUT /sources/pc {'everywhere':true}", "ok");
    end_computer(DESKTOP);
    OFFERED();
    make_computer(DESKTOP);
    WITHHELD();
}
END_TEST

START_TEST(a_room_gets_a_computer_only_from_an_admin)
{
    for (enum way way = 0; way < WAYS; way++) {
        trace_open();
        OFFERED();
        make_computer(way);
        WITHHELD();
        STATE("root", "sources", "everywhere", "true true false true");
        CALL(SWITCH("anna", "tv-1", "pc"), "404 unknown");
        CALL(SWITCH("marc", "tv-1", "pc"), "tv-1>pc saved");
        CALL(SWITCH("marc", "patio", "pc"), "patio>pc saved");

        CALL("root PUT /sources/pc {'everywhere':true}", "ok");
        trace_restart();
        CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc saved");
        CALL("root PUT /sources/pc {'everywhere':false}", "ok");
        WITHHELD();
        SHOWS("tv-2", "pc");

        CALL("root PUT /sources/pc {'everywhere':true}", "ok");
        CALL("root PUT /rooms/Bar {'sources':['pc']}", "ok");
        CALL(SWITCH("anna", "tv-10", "pc"), "tv-10>pc saved");
        CALL("root PUT /rooms/Bar {'sources':[]}", "ok");
        WITHHELD();
    }
}
END_TEST

START_TEST(a_computer_that_is_off_stays_one_after_a_restart)
{
    for (enum way way = 0; way < WAYS; way++) {
        trace_open();
        make_computer(way);
        trace_switch_off(port_of(way));
        trace_switch_off("pc");
        WITHHELD();
        trace_restart();
        WITHHELD();
    }
}
END_TEST

START_TEST(the_port_may_come_before_its_source)
{
    trace_open();
    forget_pc();
    CALL("root PUT /devices {'devices':[{'id':'pc','role':'source'}]}", "ok");
    CALL("root PUT /sources/pc {'everywhere':true}", "ok");
    make_computer(INPUT_PORT);
    bar_power("pc", true);
    SETTLE();
    STATE("root", "sources", "id", "keys news pc sat");
    WITHHELD();
}
END_TEST

START_TEST(no_other_call_brings_a_computer_to_a_room)
{
    trace_open();
    CALL("root PUT /accounts/ada {'role':'admin','rooms':['Bar']}", "ok");
    CALL("root PUT /salvos/Open {'by_room':true,'lines':[{'screen':'tv-1','source':'pc'},"
         "{'screen':'tv-2','source':'sat'}]}",
         "ok");
    CALL(SWITCH("anna", "tv-10", "pc"), "tv-10>pc saved");
    CALL(SWITCH("anna", "tv-10", "news"), "tv-10>news saved");
    make_computer(DESKTOP);
    trace_sent();
    CALL("anna POST /undo {}", "tv-10>pc forbidden");
    CALL("anna POST /switch {'screens':['tv-10'],'previous':true}",
         "403 forbidden, tv-10>pc forbidden");
    CALL("ada POST /switch {'screens':['tv-1'],'set':{'fallback':'pc'}}", "404 unknown");
    CALL("anna PUT /salvos/Own {'lines':[{'screen':'tv-1','source':'pc'}]}", "404 unknown");
    CALL("anna GET /sources/pc/preview", "404 unknown");
    CALL("ada PUT /sources/pc {'everywhere':true}", "404 unknown");
    CALL("anna POST /salvos/Open/run {'partial':true}", "tv-2>sat saved");
    SENT("tv-2>sat");
}
END_TEST

START_TEST(a_schedule_loses_a_computer_if_its_owner_does)
{
    for (enum way way = 0; way < WAYS; way++) {
        trace_open();
        CALL("root PUT /salvos/Own {'lines':[{'screen':'tv-1','source':'pc'}]}", "ok");
        CALL("root PUT /salvos/All {'lines':[{'screen':'tv-1','source':'sat'}]}", "ok");
        CALL("anna PUT /schedules/own {'salvo':'Own','times':['10:00']," DAILY "}", "ok");
        CALL("marc PUT /schedules/all {'salvo':'All','times':['10:00']," DAILY "}", "ok");
        ck_assert_uint_eq(json_array_size(SCHEDULE("all", "conflicts")), 1);
        make_computer(way);
        ck_assert(json_is_string(SCHEDULE("own", "problem")));
        ck_assert_uint_eq(json_array_size(SCHEDULE("all", "conflicts")), 0);
        trace_reach("2027-01-15T10:00:00Z");
        SENT("tv-1>sat");
    }
}
END_TEST

START_TEST(a_laptop_source_stays_open_until_it_becomes_a_desktop)
{
    trace_open();
    describe_pc(true, YK_FAULTS(YK_FAULT_NO_PRESENTER));
    OFFERED();
    report_encoder(YK_LAPTOP_CONNECTED);
    describe_pc(true, YK_NO_FAULTS); /* somebody presents */
    OFFERED();
    report_encoder(YK_LAPTOP_DISCONNECTED);
    trace_switch_off("pc");
    trace_restart();
    OFFERED();

    bar_node("pc")->driver = YK_REPORT_ERROR;
    bar_power("pc", true);
    describe_pc(true, YK_NO_FAULTS);
    OFFERED();
    bar_stop("pc");
    bar_node("pc")->driver = 0;
    bar_power("pc", true);
    describe_pc(true, YK_NO_FAULTS);
    WITHHELD();
    describe_pc(true, YK_FAULTS(YK_FAULT_NO_PRESENTER));
    OFFERED();
}
END_TEST

START_TEST(other_links_make_no_computer)
{
    trace_open();
    CALL("root PUT /sources/keys {'belongs':'pc'}", "ok");
    OFFERED();
    trace_switch_off("seat");
    bar_node("seat")->id = "keys-input";
    bar_power("keys-input", true);
    SETTLE();
    OFFERED();
}
END_TEST

START_TEST(a_removed_port_does_not_open_its_computer)
{
    for (enum way way = INPUT_PORT; way <= LINKED_PORT; way++) {
        trace_open();
        make_computer(way);
        trace_switch_off(port_of(way));
        ANSWER(bar_call("root PUT /screens/%s {'number':null}", port_of(way)), "ok");
        WITHHELD();
    }
}
END_TEST

START_TEST(a_successor_is_offered_as_the_computer_was)
{
    for (int is_everywhere = 0; is_everywhere <= 1; is_everywhere++) {
        trace_open();
        make_computer(INPUT_PORT);
        if (is_everywhere) {
            CALL("root PUT /sources/pc {'everywhere':true}", "ok");
        }
        trace_switch_off("pc");
        CALL("root PUT /sources/news {'replaces':'pc'}", "ok");
        STATE("anna", "sources", "id", is_everywhere ? "keys news sat" : "keys sat");
        trace_restart();
        trace_switch_off("pc-input");
        bar_node("pc-input")->id = "news-input"; /* the successor's port comes later */
        bar_power("news-input", true);
        SETTLE();
        STATE("anna", "sources", "id", is_everywhere ? "keys news sat" : "keys sat");
    }
}
END_TEST

int main(void)
{
    const TTest *tests[] = {
        a_room_gets_a_new_source_only_from_an_admin,
        one_call_offers_sources_in_all_rooms,
        a_dry_run_says_whether_limited_accounts_lack_a_source,
        a_stored_source_stays_offered_and_so_does_its_successor,
        a_stored_computer_stays_offered,
        all_rooms_lapses_until_an_admin_chooses_it_again,
        all_rooms_lapses_when_a_computer_replaces_the_source,
        a_choice_for_a_desktop_does_not_cover_the_next_one,
        a_room_gets_a_computer_only_from_an_admin,
        a_computer_that_is_off_stays_one_after_a_restart,
        the_port_may_come_before_its_source,
        no_other_call_brings_a_computer_to_a_room,
        a_schedule_loses_a_computer_if_its_owner_does,
        a_laptop_source_stays_open_until_it_becomes_a_desktop,
        other_links_make_no_computer,
        a_removed_port_does_not_open_its_computer,
        a_successor_is_offered_as_the_computer_was,
        NULL,
    };

    return suite_main("control computers", tests);
}

/* What the web UI's layout depends on: colours and order of sources, order of presets, and the
 * site's name (docs/control/web-ui.md). */
#include "unit/control_trace.h"

#define BATCH_TIME (20 * YK_SECOND) /* new devices have their colours by then */

static const char *site_name(void)
{
    const char *name = yk_text_of(trace_get("anna GET /state", "site"), "name");

    return name != NULL ? name : "-";
}

static void forget_source(const char *id)
{
    trace_switch_off(id);
    ANSWER(bar_call("root PUT /sources/%s {'number':null}", id), "ok");
}

START_TEST(sources_keep_their_colours_and_a_new_one_comes_last)
{
    trace_open();
    bar_pass(BATCH_TIME);
    STATE("root", "sources", "id", "keys news pc sat");
    STATE("root", "sources", "colour", "4 1 2 3");

    forget_source("news");
    CALL("root PUT /sources/sat {'name':'A'}", "ok");
    bar_control(true);
    STATE("root", "sources", "id", "sat keys pc");
    STATE("root", "sources", "colour", "3 4 2");

    bar_power("news", true);
    bar_pass(BATCH_TIME);
    STATE("root", "sources", "id", "sat keys news pc");
    STATE("root", "sources", "colour", "3 4 1 2");
    STATE("root", "sources", "arrival", "1 1 2 1");
}
END_TEST

START_TEST(a_replacement_inherits_the_colour)
{
    trace_open();
    bar_pass(BATCH_TIME);
    trace_switch_off("sat");
    CALL("root PUT /sources/news {'replaces':'sat'}", "ok");
    STATE("root", "sources", "id", "keys pc news");
    STATE("root", "sources", "colour", "4 2 3");
}
END_TEST

/* Earlier releases stored no colours: the page derived them from the display order. */
START_TEST(stored_sources_get_the_colours_that_they_had)
{
    const char *id = NULL;
    json_t *settings = NULL;

    trace_open();
    CALL("root PUT /sources/sat {'place':1}", "ok");
    CALL("root PUT /sources/pc {'place':2}", "ok");
    bar_pass(BATCH_TIME);
    bar_control(false);
    json_object_foreach (json_object_get(json_object_get(bar.disk, "records"), "settings"), id,
                         settings) {
        json_object_del(settings, "colour");
        json_object_del(settings, "arrival");
    }
    bar_control(true);
    STATE("root", "sources", "colour", "- - - -");
    bar_pass(BATCH_TIME);
    STATE("root", "sources", "colour", "4 3 2 1");
}
END_TEST

START_TEST(presets_with_a_place_come_first_and_keep_it)
{
    trace_open();
    for (const char *name = "ABCD"; *name != 0; name++) {
        ANSWER(bar_call("marc PUT /salvos/%c {'lines':[{'screen':'*','source':null}]}", *name),
               "ok");
    }
    CALL("marc PUT /salvos/D {'place':1}", "ok");
    CALL("marc PUT /salvos/B {'place':2}", "ok");
    STATE("root", "salvos", "id", "D B A C");
    CALL("marc PUT /salvos/D {'name':'E','record':['tv-1']}", "ok");
    CALL("marc PUT /salvos/B {'place':null}", "ok");
    CALL("marc PUT /salvos/B {'place':'first'}", "400 syntax");
    CALL("marc PUT /salvos/New {'place':3}", "400 syntax");
    bar_control(true);
    STATE("root", "salvos", "id", "E A B C");
}
END_TEST

START_TEST(an_admin_names_the_site)
{
    trace_open();
    CALL("marc PUT /site {'name':'Mine'}", "403 forbidden");
    CALL("root PUT /site {'name':'two\\nlines'}", "400 syntax");
    CALL("root PUT /site {'name':'The Crown'}", "ok");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "summary"), "updated site settings: name");
    CALL("root PUT /site {}", "ok");
    bar_control(true);
    ck_assert_str_eq(site_name(), "The Crown");
    CALL("root PUT /site {'name':null}", "ok");
    ck_assert_str_eq(site_name(), "-");
}
END_TEST

int main(void)
{
    const TTest *tests[] = {
        sources_keep_their_colours_and_a_new_one_comes_last,
        a_replacement_inherits_the_colour,
        stored_sources_get_the_colours_that_they_had,
        presets_with_a_place_come_first_and_keep_it,
        an_admin_names_the_site,
        NULL,
    };

    return suite_main("control appearance", tests);
}

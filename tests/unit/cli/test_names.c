/* Finding nodes by id or name, and what a tool knows of them. */
#include <stdio.h>
#include <string.h>

#include "cli/names.h"
#include "lib/suite.h"
#include "unit/cli_rig.h"

static struct cli_rig rig;
static struct yk_names found;

static void consumer(const char *id, const char *name)
{
    cli_hear(&rig, cli_consumer(id, name, YK_STATE_IDLE, NULL, 0, ""));
}

static void find(const char *word)
{
    yk_names_find(&rig.observer.site.peers, word, &found);
}

START_TEST(an_id_is_its_node)
{
    cli_rig_init(&rig);
    consumer("dec-1", "Room 3");
    find("dec-1");
    ck_assert_int_eq(found.match, YK_MATCH_ID);
    ck_assert_str_eq(found.nodes[0].text, "dec-1");
}
END_TEST

START_TEST(a_name_of_one_node_is_that_node)
{
    cli_rig_init(&rig);
    consumer("dec-1", "Room 3");
    consumer("dec-2", "Room 33");
    find("Room 3");
    ck_assert_int_eq(found.match, YK_MATCH_NAME);
    ck_assert_str_eq(found.nodes[0].text, "dec-1");
}
END_TEST

START_TEST(an_id_goes_before_a_name)
{
    cli_rig_init(&rig);
    consumer("lobby", "Room 3");
    consumer("dec-2", "lobby");
    find("lobby");
    ck_assert_int_eq(found.match, YK_MATCH_ID);
    ck_assert_str_eq(found.nodes[0].text, "lobby");
}
END_TEST

START_TEST(a_name_of_several_nodes_lists_the_first_ids_in_order)
{
    char id[8];

    cli_rig_init(&rig);
    for (int i = 19; i >= 10; i--) {
        snprintf(id, sizeof id, "d%d", i);
        consumer(id, "Room");
    }
    find("Room");
    ck_assert_int_eq(found.match, YK_MATCH_AMBIGUOUS);
    ck_assert_uint_eq(found.count, 10);
    for (int i = 0; i < YK_NAMES_LISTED_MAX; i++) {
        snprintf(id, sizeof id, "d%d", 10 + i);
        ck_assert_str_eq(found.nodes[i].text, id);
    }
}
END_TEST

START_TEST(a_live_node_has_its_name_before_one_that_is_gone)
{
    cli_rig_init(&rig);
    consumer("dec-old", "Room 3");
    cli_hear(&rig, cli_bye("dec-old"));
    find("Room 3");
    ck_assert_int_eq(found.match, YK_MATCH_NAME);
    ck_assert_str_eq(found.nodes[0].text, "dec-old");
    consumer("dec-new", "Room 3");
    find("Room 3");
    ck_assert_int_eq(found.match, YK_MATCH_NAME);
    ck_assert_str_eq(found.nodes[0].text, "dec-new");
}
END_TEST

START_TEST(a_node_has_its_name_before_one_whose_announcement_is_old)
{
    struct yk_peers *peers = &rig.observer.site.peers;
    struct yk_id old = cli_id("dec-old");

    cli_rig_init(&rig);
    consumer("dec-old", "Room 3");
    yk_peers_note_clock(peers, yk_peers_find(peers, &old), -3600 * 1000);
    find("Room 3");
    ck_assert_int_eq(found.match, YK_MATCH_NAME);
    consumer("dec-new", "Room 3");
    find("Room 3");
    ck_assert_int_eq(found.match, YK_MATCH_NAME);
    ck_assert_str_eq(found.nodes[0].text, "dec-new");
}
END_TEST

START_TEST(an_unknown_word_is_nobody)
{
    cli_rig_init(&rig);
    consumer("dec-1", "Room 3");
    find("dec-2");
    ck_assert_int_eq(found.match, YK_MATCH_NONE);
    find("room 33");
    ck_assert_int_eq(found.match, YK_MATCH_NONE);
}
END_TEST

static const char *find_screen(const char *word)
{
    yk_names_find_as(&rig.observer.site.peers, word, YK_ROLE_CONSUMER, &found);
    return found.match == YK_MATCH_NONE        ? "none"
           : found.match == YK_MATCH_AMBIGUOUS ? "ambiguous"
                                               : found.nodes[0].text;
}

START_TEST(a_name_is_found_as_people_type_it)
{
    cli_rig_init(&rig);
    consumer("dec-1", "Caf\u00e9 \u2013 Joe\u2019s ");
    ck_assert_str_eq(find_screen(" CAFE\u0301 - joe's"), "dec-1");
    ck_assert(found.is_inexact);
    ck_assert_str_eq(find_screen("DEC-1 "), "dec-1");
    ck_assert_int_eq(found.match, YK_MATCH_NAME); /* the id "DEC-1" may yet be announced */
    ck_assert_str_eq(find_screen("Cafe - Joe's"), "none");
}
END_TEST

START_TEST(among_look_alikes_only_the_exact_name_is_found)
{
    cli_rig_init(&rig);
    consumer("dec-1", "Bar");
    consumer("dec-2", "BAR");
    consumer("dec-3", "Dec-1");
    cli_hear(&rig, cli_producer("enc-1", "bar", YK_KIND_HDMI, NULL));
    ck_assert_str_eq(find_screen("Bar"), "dec-1");
    ck_assert_str_eq(find_screen("BAR"), "dec-2");
    ck_assert(!found.is_inexact);
    ck_assert_str_eq(find_screen("bar"), "ambiguous");
    ck_assert_uint_eq(found.count, 2);
    ck_assert_str_eq(find_screen("Dec-1"), "dec-3");
    ck_assert_str_eq(find_screen("DEC-1"), "dec-1");
}
END_TEST

START_TEST(the_nearest_is_of_the_role_asked_for_and_by_id_or_name)
{
    char name[YK_NAME_BYTES_MAX + 1];
    struct yk_id id;

    cli_rig_init(&rig);
    consumer("dec-1", "Seminar left");
    consumer("dec-17", "Hall");
    cli_hear(&rig, cli_producer("dec-i", "Seminar lefd", YK_KIND_HDMI, NULL));
    ck_assert(yk_names_nearest(&rig.observer.site.peers, "dec-l", YK_ROLE_CONSUMER, &id, name));
    ck_assert_str_eq(id.text, "dec-1");
    ck_assert_str_eq(name, "dec-1");
    ck_assert(
        yk_names_nearest(&rig.observer.site.peers, "Seminar lef", YK_ROLE_CONSUMER, &id, name));
    ck_assert_str_eq(id.text, "dec-1");
    ck_assert_str_eq(name, "Seminar left");
    ck_assert(
        !yk_names_nearest(&rig.observer.site.peers, "projector", YK_ROLE_CONSUMER, &id, name));
}
END_TEST

START_TEST(a_word_must_be_able_to_be_an_id_or_a_name)
{
    char longest[YK_NAME_MAX + 2];
    struct yk_refusal why;

    memset(longest, 'x', sizeof longest);
    longest[YK_NAME_MAX + 1] = '\0';
    ck_assert(!yk_names_check(longest, &why));
    longest[YK_NAME_MAX] = '\0';
    ck_assert(yk_names_check(longest, &why));
    ck_assert(yk_names_check("R\u00e4um 3", &why));
    ck_assert(!yk_names_check("", &why));
    ck_assert(!yk_names_check("\xff", &why));
}
END_TEST

START_TEST(the_highest_version_of_all_that_speaks_of_it_is_kept)
{
    struct yk_id dec = cli_id("dec-1");
    struct yk_version five = {.n = 5, .author = cli_id("op-b")};
    struct yk_version newest;
    struct yk_id sender;

    cli_rig_init(&rig);
    ck_assert_uint_eq(yk_observer_version(&rig.observer, &dec, NULL).n, 0);
    cli_hear(&rig, cli_intent("cli-desk", "dec-1", 5, "op-c"));
    cli_hear(&rig, cli_consumer("dec-1", "", YK_STATE_IDLE, NULL, 4, "op-x"));
    cli_hear(&rig, cli_ack("dec-1", &five, false, YK_REASON_SUPERSEDED));
    newest = yk_observer_version(&rig.observer, &dec, &sender);
    ck_assert_uint_eq(newest.n, 5);
    ck_assert_str_eq(newest.author.text, "op-c");
    ck_assert_str_eq(sender.text, "cli-desk");
}
END_TEST

static struct yk_frame renamed(struct yk_frame frame, const char *alias)
{
    frame.as.ann.alias = yk_slice_of(alias);
    frame.as.ann.settings.has_value = YK_SETTING_BIT(YK_SETTING_NAME);
    return frame;
}

static void screen(const char *id, const char *name, const char *alias)
{
    cli_hear(&rig, renamed(cli_consumer(id, name, YK_STATE_IDLE, NULL, 0, ""), alias));
}

static void expect(const char *id, bool is_alias)
{
    ck_assert_int_eq(found.match, YK_MATCH_NAME);
    ck_assert_str_eq(found.nodes[0].text, id);
    ck_assert_int_eq(found.is_alias, is_alias);
}

static void lose_all(void)
{
    rig.now += YK_PEER_TIMEOUT;
    yk_peers_expire_all(&rig.observer.site.peers, rig.now);
}

START_TEST(an_alias_is_found_like_a_name)
{
    cli_rig_init(&rig);
    screen("tv-1", "Patio", "Bar");
    find("bar ");
    expect("tv-1", true);
    ck_assert(found.is_inexact); /* a node that is heard later may have it as its name */
    screen("tv-2", "Hall", "BAR");
    find("BAR");
    expect("tv-2", true);
    find("bar");
    ck_assert_int_eq(found.match, YK_MATCH_AMBIGUOUS);
}
END_TEST

START_TEST(a_current_name_wins_over_an_alias_even_while_its_node_is_offline)
{
    cli_rig_init(&rig);
    screen("tv-1", "left", "Right");
    screen("tv-2", "Right", "Left");
    find("Left");
    expect("tv-1", false);
    lose_all();
    screen("tv-2", "Right", "Left");
    find("Left");
    expect("tv-1", false);
}
END_TEST

START_TEST(a_name_in_the_files_of_an_offline_and_an_online_node_is_ambiguous)
{
    cli_rig_init(&rig);
    consumer("tv-1", "Bar");
    screen("tv-2", "Patio", "Bar");
    find("Bar");
    expect("tv-1", false);
    lose_all();
    find("Bar");
    expect("tv-1", false);
    screen("tv-2", "Patio", "Bar");
    find("Bar");
    ck_assert(found.match == YK_MATCH_AMBIGUOUS && found.count == 2);
}
END_TEST

START_TEST(an_alias_hides_the_name_of_another_role_only_where_the_role_is_required)
{
    const struct yk_peers *peers = &rig.observer.site.peers;

    cli_rig_init(&rig);
    screen("tv-1", "Patio", "Stage");
    screen("tv-2", "Hall", "Lobby");
    cli_hear(&rig, renamed(cli_producer("cam", "Stage", YK_KIND_HDMI, "{}"), "Camera"));
    cli_hear(&rig, renamed(cli_producer("pc", "Slides", YK_KIND_HDMI, "{}"), "Lobby"));
    yk_names_find_as(peers, "Stage", YK_ROLE_CONSUMER, &found);
    expect("tv-1", true);
    yk_names_find_screen_or_source(peers, "Stage", &found);
    expect("cam", false);
    yk_names_find_screen_or_source(peers, "camera", &found);
    expect("cam", true);
    yk_names_find_screen_or_source(peers, "Lobby", &found);
    expect("tv-2", true);
}
END_TEST

START_TEST(the_alias_of_a_replaced_source_is_ambiguous)
{
    struct yk_frame old = renamed(cli_producer("sat", "Sports", YK_KIND_HDMI, "{}"), "Satellite");

    cli_rig_init(&rig);
    cli_hear(&rig, old);
    screen("tv-1", "TV", "Bar");
    lose_all();
    screen("tv-2", "TV", "Patio");
    screen("tv-3", "Sports", "Hall");
    find("Bar");
    expect("tv-1", true);
    find("Satellite");
    expect("sat", true);
    cli_hear(&rig, renamed(cli_producer("spare", "Sports", YK_KIND_HDMI, "{}"), "Spare"));
    find("Satellite");
    ck_assert_int_eq(found.match, YK_MATCH_AMBIGUOUS);
    ck_assert_str_eq(found.replaced.text, "sat");
    ck_assert_str_eq(found.replacement.text, "spare");
    cli_hear(&rig, old);
    find("Satellite");
    expect("sat", true);
    old.as.ann.faults = YK_FAULTS(YK_FAULT_DEVICE_OFFLINE); /* an appliance's agent outlives it */
    cli_hear(&rig, old);
    find("Satellite");
    ck_assert_int_eq(found.match, YK_MATCH_AMBIGUOUS);
}
END_TEST

START_TEST(a_mistyped_alias_is_suggested)
{
    char name[YK_NAME_BYTES_MAX + 1];
    struct yk_id id;

    cli_rig_init(&rig);
    screen("tv-1", "Patio", "Entrance");
    ck_assert(yk_names_nearest(&rig.observer.site.peers, "Entranse", YK_ROLE_CONSUMER, &id, name));
    ck_assert_str_eq(id.text, "tv-1");
    ck_assert_str_eq(name, "Entrance");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        an_id_is_its_node,
        a_name_of_one_node_is_that_node,
        an_id_goes_before_a_name,
        a_name_of_several_nodes_lists_the_first_ids_in_order,
        a_live_node_has_its_name_before_one_that_is_gone,
        a_node_has_its_name_before_one_whose_announcement_is_old,
        an_alias_is_found_like_a_name,
        a_current_name_wins_over_an_alias_even_while_its_node_is_offline,
        a_name_in_the_files_of_an_offline_and_an_online_node_is_ambiguous,
        an_alias_hides_the_name_of_another_role_only_where_the_role_is_required,
        the_alias_of_a_replaced_source_is_ambiguous,
        a_mistyped_alias_is_suggested,
        an_unknown_word_is_nobody,
        a_name_is_found_as_people_type_it,
        among_look_alikes_only_the_exact_name_is_found,
        the_nearest_is_of_the_role_asked_for_and_by_id_or_name,
        a_word_must_be_able_to_be_an_id_or_a_name,
        the_highest_version_of_all_that_speaks_of_it_is_kept,
        NULL,
    };

    return suite_main("names", tests);
}

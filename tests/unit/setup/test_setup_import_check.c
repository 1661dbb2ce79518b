#include "lib/suite.h"
#include "setup/import_check.h"

#define ROWS_MAX 8
#define FIRST_TRANSMITTER 100
#define FIRST_DEAD 200
#define AT(last) {{10, 0, 5, last}, 80}

#define MAC(last)                  \
    {                              \
        {                          \
            0xc2, 0, 0, 0, 0, last \
        }                          \
    }

static uint8_t moved_from, moved_to; /* the last octets of a device that has moved */
static char file[] = "/etc/yoke/node.json";
static struct yk_known_node nodes[] = {
    {.id = {3, "old"},
     .name = "Old TV",
     .role = YK_ROLE_CONSUMER,
     .address = AT(50),
     .file = file,
     .record.device = {YK_ROLE_CONSUMER, MAC(50)}},
    {.id = {4, "dead"},
     .role = YK_ROLE_CONSUMER,
     .address = AT(200),
     .file = file,
     .record.device = {YK_ROLE_CONSUMER, MAC(200)}},
    {.id = {3, "sky"}, .role = YK_ROLE_PRODUCER, .address = AT(109), .channel = 9, .file = file},
    {.id = {6, "player"}, .role = YK_ROLE_CONSUMER, .file = file},
    {.id = {3, "far"}, .role = YK_ROLE_CONSUMER, .address = AT(60), .host = "10.0.9.2"},
    {.id = {4, "lost"}, .role = YK_ROLE_CONSUMER, .address = AT(70), .is_offline = true}};
static struct yk_inventory inventory = {sizeof nodes / sizeof *nodes, nodes};
static struct yk_import_item items[ROWS_MAX];
static struct yk_setup_roster roster;

/* The last octet of an address says what the device is, and its last digit is the channel. */
static struct yk_probe probe_of(const struct yk_endpoint *address)
{
    uint8_t last = address->ip[3] == moved_to ? moved_from : address->ip[3];

    if (last >= FIRST_DEAD) {
        return (struct yk_probe){
            .outcome = YK_PROBE_UNREACHABLE, .channel = YK_NO_CHANNEL, .problem = "is off"};
    }
    return (struct yk_probe){.outcome = YK_PROBE_USABLE,
                             .role =
                                 last >= FIRST_TRANSMITTER ? YK_ROLE_PRODUCER : YK_ROLE_CONSUMER,
                             .channel = last % 10,
                             .parsed_mac = MAC(last)};
}

/* `error` is the start of the only error; "": there must be none. */
static void check(const char *rows, const char *error)
{
    struct yk_probe probes[ROWS_MAX];
    struct yk_refusal why;
    char text[1024];

    snprintf(text, sizeof text, "id,host,name,room,number,role,channel,MAC,Switching mode\n%s\n",
             rows);
    yk_roster_free(&roster);
    ck_assert(yk_roster_parse(&roster, text, "site.csv", &why));
    for (size_t i = 0; i < roster.count; i++) {
        probes[i] = probe_of(&roster.rows[i].address);
    }
    for (size_t i = 0; i < inventory.count; i++) {
        nodes[i].is_excluded = false;
    }
    yk_import_check(items, &roster, probes, &inventory);
    ck_assert_msg(roster.error_count == (error[0] != '\0' ? 1 : 0), "%s: %zu errors", rows,
                  roster.error_count);
    ck_assert_msg(error[0] == '\0' || strncmp(roster.errors[0].text, error, strlen(error)) == 0,
                  "%s: %s", rows, roster.errors[0].text);
}

START_TEST(duplicates_in_the_file_name_the_earlier_row)
{
    check("a,10.0.5.1\nA,10.0.5.2", "row 3, column A (id): A is also in row 2");
    check("a,10.0.5.1\nb,010.0.5.001", "row 3, column B (host): 10.0.5.1 is also in row 2");
    check("a,10.0.5.1,Jo's\nb,10.0.5.2,JO\u2019S", "row 3, column C (name)");
    check("a,10.0.5.1,B\nb,10.0.5.2", "row 2, column C (name): \"B\" is the ID in row 3");
    check("a,10.0.5.1,,,4\nb,10.0.5.2,,,4.0", "row 3, column E (number)");
    check("a,10.0.5.101\nb,10.0.5.111", "row 3, column G (channel): the transmitter in row 2");
}
END_TEST

START_TEST(some_repeats_are_allowed)
{
    check("a,10.0.5.1,TV 1,Bar\nb,10.0.5.2,TV 1,Patio", "");
    check("a,10.0.5.1,TV 1,Bar\nb,10.0.5.2,TV 1,bar", "row 3, column C (name)");
    check("a,10.0.5.1,,,4\nb,10.0.5.101,,,4", "");
    check("a,10.0.5.1,a\nb,10.0.5.11", "");
}
END_TEST

START_TEST(a_row_must_match_its_device)
{
    check("a,10.0.5.201", "row 2, column B (host): 10.0.5.201 is off");
    check("a,10.0.5.1,,,,source", "row 2, column F (role): 10.0.5.1 is a receiver");
    check("a,10.0.5.101,,,,,2", "row 2, column G (channel): the transmitter is on channel 1");
    check("old,10.0.5.101", "row 2, column B (host): 10.0.5.101 is a transmitter");
    check("old,10.0.5.201", "row 2, column B (host): 10.0.5.201 is off");
    check("old,10.0.5.50,,,,,3", "");
    check("dead,10.0.5.200,New name", "");
}
END_TEST

START_TEST(other_nodes_keep_what_they_have)
{
    check("a,10.0.5.50", "row 2, column B (host): 10.0.5.50 already belongs to old \"Old TV\"");
    check("a,10.0.5.60", "row 2, column B (host): 10.0.5.60 already belongs to far on 10.0.9.2");
    check("a,10.0.5.1,old tv", "row 2, column C (name)");
    check("a,10.0.5.119", "row 2, column G (channel): sky also uses channel 9");
    check("OLD,10.0.5.1", "row 2, column A (id): OLD looks like old");
    check("player,10.0.5.1", "row 2, column A (id): player exists and is not an appliance");
    check("far,10.0.5.1", "row 2, column A (id): far on 10.0.9.2 exists already");
    check("a,10.0.5.50,Old TV\nold,10.0.5.1,Moved", "");
}
END_TEST

START_TEST(a_device_stays_with_its_node_when_it_moves)
{
    moved_from = 50;
    moved_to = 200;
    check("old,10.0.5.200", ""); /* although that is the address of another node */
    check("dead,10.0.5.200", "row 2, column B (host): the device at 10.0.5.200 belongs to old");
    moved_to = 7;
    check("new,10.0.5.7", "row 2, column B (host): the device at 10.0.5.7 belongs to old");
    check("dead,10.0.5.7", "row 2, column B (host): the device at 10.0.5.7 belongs to old");
    check("dead,10.0.5.7\nold,10.0.5.8", "");
    check("dead,10.0.5.7,,,,,,C2:00:00:00:00:07\nold,10.0.5.8", "row 2, column B (host)");
    moved_to = 0;
}
END_TEST

START_TEST(the_mac_column_reveals_an_outdated_scan)
{
    check("a,10.0.5.1,,,,,,c2-00-00-00-00-01\nb,10.0.5.2,,,,,,unknown", "");
    check("a,10.0.5.1,,,,,,C2:00:00:00:00:09", ""); /* a replacement */
    check("a,10.0.5.1,,,,,,C2:00:00:00:00:09\nb,10.0.5.2,,,,,,C2:00:00:00:00:01",
          "row 2, column B (host): 10.0.5.1 has the MAC address C2:00:00:00:00:01, which is in");
}
END_TEST

START_TEST(each_row_finds_its_place_and_its_source)
{
    check("old,10.0.5.50\nfar,10.0.5.60\nlost,10.0.5.70\nnews,10.0.5.100", "");
    ck_assert_int_eq(items[0].place, YK_IMPORT_LOCAL);
    ck_assert_int_eq(items[1].place, YK_IMPORT_ELSEWHERE);
    ck_assert_int_eq(items[2].place, YK_IMPORT_NEW);
    ck_assert_pstr_eq(yk_import_find_source(items, roster.count, &inventory, 0)->text, "news");
    ck_assert_pstr_eq(yk_import_find_source(items, roster.count, &inventory, 9)->text, "sky");
    check("sky,10.0.5.108", "");
    ck_assert_ptr_null(yk_import_find_source(items, roster.count, &inventory, 9));
}
END_TEST

START_TEST(the_row_has_the_channel_of_a_flexible_transmitter)
{
    check("a,10.0.5.100,,,,,1,,flexible\nb,10.0.5.110,,,,,2,, FLEXIBLE ", "");
    ck_assert(items[0].channel == 1 && items[1].channel == 2);
    check("sky,10.0.5.109,,,,,,,flexible", "");
    ck_assert_int_eq(items[0].channel, 9);
    check("a,10.0.5.100,,,,,,,flexible", "row 2, column G (channel): the transmitter may report");
    check("a,10.0.5.100,,,,,1,,unified", "row 2, column G (channel): the transmitter is on");
    check("a,10.0.5.100,,,,,,,flex", "row 2, column I (switching): \"flex\" is not a mode; use");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        duplicates_in_the_file_name_the_earlier_row,
        some_repeats_are_allowed,
        a_row_must_match_its_device,
        other_nodes_keep_what_they_have,
        a_device_stays_with_its_node_when_it_moves,
        the_mac_column_reveals_an_outdated_scan,
        each_row_finds_its_place_and_its_source,
        the_row_has_the_channel_of_a_flexible_transmitter,
        NULL,
    };

    return suite_main("setup_import_check", tests);
}

#include "lib/suite.h"
#include "setup/import_check.h"
#include "setup/scan_list.h"
#include "setup/sheet_text.h"

#define TEXT_MAX 4096

static const struct {
    const char *device_name, *id, *name;
} devices[] = {{"Café TV #1", "cafe-tv-1", "Café TV #1"},
               {"Cafe TV 1!", "rx-5-2", "Cafe TV 1!"},
               {"JustAddPower", "rx-5-3", ""},
               {"justaddpower", "rx-5-4", ""},
               {"Dec 1", "rx-dec-1", "Dec 1"},
               {"007", "rx-007", "007"},
               {"Site", "rx-site", "Site"},
               {"電視", "rx-5-8", "電視"},
               {"", "rx-5-9-2", ""},
               {"=cmd|' /c calc'!A0", "cmd-c-calc-a0", "=cmd|' /c calc'!A0"},
               {"Lobby", "rx-5-11", ""},
               {"Factory name", "door", "Front door"}};
#define COUNT (sizeof devices / sizeof *devices)

static char file[] = "/etc/yoke/node.json";
static struct yk_known_node nodes[] = {
    {.id = {6, "rx-5-9"}, .name = "Lobby", .role = YK_ROLE_CONSUMER, .file = file},
    {.id = {4, "door"},
     .name = "Front door",
     .role = YK_ROLE_CONSUMER,
     .address = {{10, 0, 5, COUNT}, 80},
     .file = file}};
static struct yk_inventory inventory = {sizeof nodes / sizeof *nodes, nodes};
static struct yk_probe probes[COUNT];
static struct yk_scan_row rows[COUNT];

static void scan(void)
{
    for (size_t i = 0; i < COUNT; i++) {
        probes[i] = (struct yk_probe){.address = {{10, 0, 5, (uint8_t)(i + 1)}, 80},
                                      .outcome = YK_PROBE_USABLE,
                                      .role = YK_ROLE_CONSUMER,
                                      .model = "@3G RX"};
        snprintf(probes[i].name, sizeof probes[i].name, "%s", devices[i].device_name);
        rows[i].probe = &probes[i];
    }
    yk_scan_list_name(rows, COUNT, &inventory);
}

START_TEST(ids_and_names_are_unique_and_stay_text)
{
    scan();
    for (size_t i = 0; i < COUNT; i++) {
        ck_assert_str_eq(rows[i].id.text, devices[i].id);
        ck_assert_str_eq(rows[i].name, devices[i].name);
    }
}
END_TEST

START_TEST(the_list_is_imported_unedited)
{
    struct yk_import_item items[COUNT];
    struct yk_setup_roster roster;
    struct yk_refusal why;
    char csv[TEXT_MAX], *text;
    FILE *out = fmemopen(csv, sizeof csv, "w");

    scan();
    yk_scan_list_write_csv(out, rows, COUNT);
    fclose(out);
    ck_assert_ptr_eq(strstr(csv, "\ufeffid,name,host,"), csv);
    ck_assert_ptr_nonnull(strstr(csv, "\nrx-5-3,,10.0.5.3,screen,0,,,'@3G RX,,,\n"));
    text = yk_sheet_text_decode(yk_slice_of(csv), "site.csv", &why);
    ck_assert(yk_roster_parse(&roster, text, "site.csv", &why));
    ck_assert_uint_eq(roster.count, COUNT);
    yk_import_check(items, &roster, probes, &inventory);
    ck_assert_uint_eq(roster.error_count, 0);
    ck_assert_str_eq(roster.ignored, "");
    for (size_t i = 0; i < COUNT; i++) {
        ck_assert_str_eq(roster.rows[i].name, devices[i].name);
    }
    yk_roster_free(&roster);
    free(text);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        ids_and_names_are_unique_and_stay_text,
        the_list_is_imported_unedited,
        NULL,
    };

    return suite_main("setup_scan_list", tests);
}

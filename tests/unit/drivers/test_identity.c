/* Tests which device a node accepts as its own, and the file that records it. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "drivers/identity_file.h"
#include "lib/suite.h"

#define SCREEN YK_ROLE_CONSUMER
#define SOURCE YK_ROLE_PRODUCER

/* Devices, by the last byte of their MAC address. */
enum device { NO_MAC, OWN, SPARE, OTHER_SPARE };

static struct yk_identity_checker checker;
static enum device claimed; /* by the node "other" */
static bool is_claimant_running;
static yk_time now;

static struct yk_mac mac_of(enum device device)
{
    return (struct yk_mac){{0, 0, 0, 0, 0, (uint8_t)device}};
}

static bool find_owner(void *context, struct yk_mac mac, enum yk_owner_scope scope,
                       struct yk_id *owner)
{
    (void)context;
    return yk_mac_equal(mac, mac_of(claimed)) && (is_claimant_running || scope == YK_OWNERS_ALL) &&
           yk_id_parse(owner, yk_slice_of("other"));
}

static void start(enum yk_role recorded, enum device device)
{
    checker = (struct yk_identity_checker){
        .role = SCREEN, .record.device = {recorded, mac_of(device)}, .find_owner = find_owner};
    claimed = NO_MAC;
    is_claimant_running = false;
    now = YK_SECOND;
}

static enum yk_identity_verdict see(enum yk_role role, enum device device)
{
    return yk_identity_check(&checker, (struct yk_identity){role, mac_of(device)}, now).verdict;
}

static bool is_recorded(enum device device)
{
    return yk_mac_equal(checker.record.device.mac, mac_of(device));
}

static void take_over(enum device device)
{
    ck_assert_int_eq(see(SCREEN, device), YK_IDENTITY_UNDECIDED);
    now += YK_SPARE_WAIT - 1;
    ck_assert_int_eq(see(SCREEN, device), YK_IDENTITY_UNDECIDED);
    now++;
    ck_assert_int_eq(see(SCREEN, device), YK_IDENTITY_SPARE);
    ck_assert(is_recorded(device) && checker.is_unsaved && !yk_mac_is_set(checker.found));
}

START_TEST(the_first_free_device_of_the_right_kind_is_learned)
{
    start(YK_ROLE_NONE, NO_MAC);
    claimed = SPARE;
    ck_assert_int_eq(see(SCREEN, SPARE), YK_IDENTITY_FOREIGN);
    ck_assert_int_eq(see(SOURCE, OWN), YK_IDENTITY_WRONG_KIND);
    ck_assert_int_eq(see(YK_ROLE_NONE, OWN), YK_IDENTITY_UNKNOWN_KIND);
    ck_assert_int_eq(see(YK_ROLE_NONE, NO_MAC), YK_IDENTITY_UNKNOWN_KIND);
    ck_assert_int_eq(see(SCREEN, NO_MAC), YK_IDENTITY_OWN);
    ck_assert(!checker.is_unsaved);
    ck_assert_int_eq(see(SCREEN, OWN), YK_IDENTITY_OWN);
    ck_assert(is_recorded(OWN) && checker.is_unsaved);
}
END_TEST

START_TEST(only_the_recorded_device_may_omit_its_kind_and_none_its_mac)
{
    start(SCREEN, OWN);
    ck_assert_int_eq(see(YK_ROLE_NONE, OWN), YK_IDENTITY_OWN);
    ck_assert_int_eq(see(SOURCE, OWN), YK_IDENTITY_WRONG_KIND);
    ck_assert_int_eq(see(YK_ROLE_NONE, SPARE), YK_IDENTITY_UNKNOWN_KIND);
    ck_assert_int_eq(see(SCREEN, NO_MAC), YK_IDENTITY_NO_MAC);
    ck_assert(!checker.is_unsaved);
    start(SOURCE, OWN); /* somebody has changed the role in the node's file */
    ck_assert_int_eq(see(YK_ROLE_NONE, OWN), YK_IDENTITY_UNKNOWN_KIND);
}
END_TEST

START_TEST(each_spare_waits_the_whole_time_for_an_owner)
{
    start(SCREEN, OWN);
    ck_assert_int_eq(see(SCREEN, SPARE), YK_IDENTITY_UNDECIDED);
    now += YK_SPARE_WAIT;
    claimed = SPARE;
    ck_assert_int_eq(see(SCREEN, SPARE), YK_IDENTITY_FOREIGN);
    ck_assert(is_recorded(OWN) && yk_mac_equal(checker.found, mac_of(SPARE)));
    claimed = NO_MAC;
    ck_assert_int_eq(see(SCREEN, SPARE), YK_IDENTITY_UNDECIDED);
    now += YK_SPARE_WAIT;
    take_over(OTHER_SPARE);
    ck_assert_int_eq(see(SCREEN, OWN), YK_IDENTITY_SPARE); /* it returns without a wait */
    ck_assert(is_recorded(OWN) && !yk_mac_is_set(checker.record.replaced));
}
END_TEST

START_TEST(a_takeover_is_undone_when_the_owner_appears)
{
    start(SCREEN, OWN);
    take_over(SPARE);
    claimed = SPARE;
    ck_assert_int_eq(see(SCREEN, SPARE), YK_IDENTITY_OWN);
    is_claimant_running = true;
    ck_assert_int_eq(see(SCREEN, SPARE), YK_IDENTITY_FOREIGN);
    ck_assert(is_recorded(OWN));
    /* The owner's side: it keeps its claim, and takes no other device meanwhile. */
    claimed = OWN;
    ck_assert_int_eq(see(SCREEN, OTHER_SPARE), YK_IDENTITY_OWN_IS_TAKEN);
    ck_assert_int_eq(see(SCREEN, OWN), YK_IDENTITY_OWN);
}
END_TEST

static void write_file(const char *path, const char *text)
{
    FILE *file = fopen(path, "w");

    ck_assert(file != NULL && fputs(text, file) >= 0 && fclose(file) == 0);
    ck_assert_int_eq(chmod(path, 0600), 0);
}

START_TEST(records_are_read_back_and_name_their_node)
{
    const struct yk_identity_record written = {{SOURCE, mac_of(OWN)}, mac_of(SPARE), true, true};
    char directory[SUITE_FOLDER_MAX], text[YK_IDENTITY_TEXT_MAX], cause[YK_CAUSE_MAX];
    struct yk_identity_record record;
    struct yk_id owner;

    ck_assert_int_eq(chdir(suite_make_folder(directory)), 0);
    ck_assert(yk_identity_load("sky.json", &record, cause) && record.device.role == YK_ROLE_NONE);
    write_file("sky.json.device", yk_identity_encode(text, "sky", &written));
    ck_assert(yk_identity_load("sky.json", &record, cause) && record.device.role == SOURCE);
    ck_assert(yk_mac_equal(record.device.mac, mac_of(OWN)));
    ck_assert(yk_mac_equal(record.replaced, mac_of(SPARE)) && record.has_moved);
    ck_assert(record.refuses_audio);
    ck_assert(!yk_identity_find_owner("tv.json", mac_of(OWN), &owner)); /* it has no state */
    write_file("sky.json", "");
    ck_assert(yk_identity_find_owner("./tv.json", mac_of(OWN), &owner));
    ck_assert_str_eq(owner.text, "sky");
    ck_assert(!yk_identity_find_owner("sky.json", mac_of(OWN), &owner));
    ck_assert(!yk_identity_find_owner("tv.json", mac_of(SPARE), &owner));
    write_file("sky.json.device", "{\"mac\":\"00:00");
    ck_assert(!yk_identity_load("sky.json", &record, cause) && record.device.role == YK_ROLE_NONE);
    ck_assert(unlink("sky.json") == 0 && unlink("sky.json.device") == 0 && rmdir(directory) == 0);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        the_first_free_device_of_the_right_kind_is_learned,
        only_the_recorded_device_may_omit_its_kind_and_none_its_mac,
        each_spare_waits_the_whole_time_for_an_owner,
        a_takeover_is_undone_when_the_owner_appears,
        records_are_read_back_and_name_their_node,
        NULL,
    };

    return suite_main("identity", tests);
}

/* What a display is told after its host has booted, and the mark that decides it. */
#include <stdlib.h>

#include "display/mark.h"
#include "lib/suite.h"
#include "unit/files.h"
#include "unit/power_rig.h"

#define SECONDS(n) ((n) * YK_SECOND)
#define DAYS_S 400000

static struct power_rig rig;

/* The order is carried out. Then somebody uses the remote control, or leaves the display alone. */
static void evening(struct power_model model, enum yk_power order, bool is_left_on)
{
    power_rig_open(&rig, model, true, 1);
    rig.is_on = order != YK_POWER_ON;
    power_rig_pair(&rig, true);
    power_rig_set(&rig, order);
    power_rig_run(&rig, YK_HOUR);
    power_rig_press(&rig, is_left_on);
    power_rig_run(&rig, YK_HOUR);
}

static void boot(bool comes_up_on)
{
    rig.is_on = comes_up_on;
    memset(rig.counts, 0, sizeof rig.counts);
    power_rig_restart(&rig, true);
}

START_TEST(the_state_that_was_last_seen_returns_after_the_wait)
{
    for (enum yk_power order = YK_POWER_ON; order <= YK_POWER_AUTO; order++) {
        for (unsigned bits = 0; bits < 4; bits++) {
            bool was_on = (bits & 1) != 0, comes_up_on = (bits & 2) != 0;

            evening((struct power_model){0}, order, was_on);
            boot(comes_up_on);
            power_rig_run(&rig, SECONDS(149));
            ck_assert_uint_eq(power_rig_commands(&rig), 0);
            ck_assert_int_eq(yk_power_fault(&rig.machine), YK_FAULT_NONE);
            power_rig_run(&rig, SECONDS(5));
            ck_assert(rig.is_on == was_on);
            power_rig_run(&rig, YK_HOUR);
            ck_assert((power_rig_commands(&rig) == 0) == (was_on == comes_up_on));
            ck_assert_int_eq(yk_power_fault(&rig.machine), YK_FAULT_NONE);
            ck_assert(yk_power_is_off(&rig.machine) == (order == YK_POWER_OFF && !was_on));
        }
    }
}
END_TEST

START_TEST(a_missed_schedule_or_a_person_comes_first)
{
    evening((struct power_model){0}, YK_POWER_ON, true);
    boot(false);
    power_rig_run(&rig, SECONDS(100));
    power_rig_set(&rig, YK_POWER_OFF);
    power_rig_run(&rig, YK_HOUR);
    ck_assert_uint_eq(rig.counts[YK_REQUEST_ON], 0);

    evening((struct power_model){0}, YK_POWER_OFF, false);
    boot(false);
    power_rig_run(&rig, SECONDS(10));
    power_rig_press(&rig, true);
    power_rig_run(&rig, YK_HOUR);
    ck_assert_uint_eq(power_rig_commands(&rig), 0);
}
END_TEST

START_TEST(a_restart_or_a_second_boot_during_the_wait_loses_nothing)
{
    evening((struct power_model){0}, YK_POWER_ON, true);
    boot(false);
    power_rig_run(&rig, SECONDS(100));
    boot(false);
    power_rig_run(&rig, SECONDS(100));
    power_rig_restart(&rig, false);
    power_rig_run(&rig, SECONDS(49));
    ck_assert(!rig.is_on);
    power_rig_run(&rig, SECONDS(5));
    ck_assert(rig.is_on && rig.has_input);
}
END_TEST

START_TEST(the_wait_begins_when_the_network_works_and_has_a_limit)
{
    static const unsigned outages_s[] = {200, 900}, expected_s[] = {350, 600};

    for (size_t i = 0; i < 2; i++) {
        yk_time booted_at;

        evening((struct power_model){0}, YK_POWER_ON, true);
        boot(false);
        for (booted_at = rig.now; rig.now <= booted_at + SECONDS(outages_s[i]);) {
            yk_power_postpone_restore(&rig.machine, rig.now);
            power_rig_run(&rig, SECONDS(2));
        }
        power_rig_run(&rig, YK_HOUR);
        ck_assert_uint_ge(rig.last_at[YK_REQUEST_ON], booted_at + SECONDS(expected_s[i]));
        ck_assert_uint_le(rig.last_at[YK_REQUEST_ON], booted_at + SECONDS(expected_s[i] + 3));
    }
}
END_TEST

START_TEST(a_display_that_was_silent_or_disobedient_is_left_alone)
{
    static const struct {
        struct power_model model;
        enum yk_power order;
        bool is_left_on;
    } cases[] = {{{.sleeps = true}, YK_POWER_ON, false},
                 {{.sleeps = true}, YK_POWER_OFF, false},
                 {{.is_mute = true}, YK_POWER_ON, true},
                 {{.ignores = true}, YK_POWER_OFF, true}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        evening(cases[i].model, cases[i].order, cases[i].is_left_on);
        boot(false);
        power_rig_run(&rig, YK_HOUR);
        ck_assert_msg(power_rig_commands(&rig) == 0, "case %zu", i);
    }
}
END_TEST

START_TEST(without_read_back_only_a_restarted_receiver_gets_the_order_again)
{
    static const struct {
        uint32_t before_s, after_s;
        unsigned responds_after_s, commands;
    } cases[] = {
        {DAYS_S, DAYS_S + 90, 1, 0}, {DAYS_S, 40, 1, 1},     {DAYS_S, 90, 1000, 1},
        {DAYS_S, 7200, 1, 0},        {100, 160, 1, 0},       {100, 40, 1, 1},
        {DAYS_S, 90, 43000, 1},      {DAYS_S, 90, 43200, 0}, {UINT32_MAX, UINT32_MAX, 1, 0}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        power_rig_open(&rig, (struct power_model){.queues = true}, false, 1);
        yk_power_receiver_seen(&rig.machine, cases[i].before_s, rig.now);
        power_rig_set(&rig, YK_POWER_ON);
        power_rig_run(&rig, SECONDS(5));
        yk_power_dequeued(&rig.machine);
        boot(false);
        power_rig_run(&rig, SECONDS(cases[i].responds_after_s));
        yk_power_receiver_seen(&rig.machine, cases[i].after_s, rig.now);
        if (cases[i].responds_after_s == 1) {
            power_rig_run(&rig, SECONDS(148));
        }
        ck_assert_uint_eq(power_rig_commands(&rig), 0);
        power_rig_run(&rig, YK_HOUR);
        ck_assert_msg(power_rig_commands(&rig) == cases[i].commands, "case %zu", i);
    }
}
END_TEST

START_TEST(an_order_that_was_never_sent_is_sent_after_the_wait)
{
    for (int is_queued = 0; is_queued <= 1; is_queued++) {
        power_rig_open(&rig, (struct power_model){.queues = is_queued}, false, 1);
        power_rig_set(&rig, YK_POWER_OFF);
        power_rig_run(&rig, SECONDS(5));
        power_rig_set(&rig, YK_POWER_ON);
        power_rig_run(&rig, is_queued ? SECONDS(5) : 0);
        boot(false);
        yk_power_receiver_seen(&rig.machine, DAYS_S, rig.now);
        power_rig_run(&rig, SECONDS(149));
        ck_assert_uint_eq(power_rig_commands(&rig), 0);
        power_rig_run(&rig, YK_HOUR);
        ck_assert_uint_eq(rig.counts[YK_REQUEST_ON], 1);
    }
}
END_TEST

START_TEST(a_restored_on_waits_for_its_display_only_if_that_is_the_order)
{
    for (enum yk_power order = YK_POWER_ON; order <= YK_POWER_AUTO; order++) {
        evening((struct power_model){}, order, true);
        rig.model.broken = YK_FAULT_DISPLAY_UNREACHABLE;
        for (int boots = 0; boots < 2; boots++) {
            boot(false);
            power_rig_run(&rig, YK_HOUR);
            power_rig_restart(&rig, false);
            power_rig_run(&rig, 7 * YK_HOUR);
        }
        rig.model.broken = YK_FAULT_NONE;
        power_rig_run(&rig, YK_HOUR);
        ck_assert(rig.is_on == (order != YK_POWER_OFF));
    }
}
END_TEST

START_TEST(without_any_mark_the_order_stands_for_the_last_state)
{
    evening((struct power_model){0}, YK_POWER_ON, false);
    rig.machine.mark = (struct yk_power_mark){0};
    boot(false);
    power_rig_run(&rig, SECONDS(149));
    ck_assert(!rig.is_on);
    power_rig_run(&rig, SECONDS(5));
    ck_assert(rig.is_on);
}
END_TEST

START_TEST(the_longest_mark_and_one_of_release_0_2_0_are_read)
{
    const struct yk_power_mark longest = {.order = {YK_POWER_AUTO, YK_STAMP_MAX, INT64_MAX, false},
                                          .expires_at = INT64_MAX,
                                          .failure = YK_POWER_NOT_SWITCHED,
                                          .seen = YK_POWER_OFF,
                                          .uptime_s = YK_POWER_UPTIME_MAX_S,
                                          .booted_at = INT64_MAX};
    const struct yk_power_mark old = {.order = {YK_POWER_AUTO, 7, 2, true},
                                      .is_confirmed = true,
                                      .expires_at = 9,
                                      .uptime_s = YK_POWER_UPTIME_MAX_S};
    char *text = yk_power_mark_encode(&longest);
    struct yk_power_mark mark;

    ck_assert(yk_power_mark_load(&mark, files_text("new", text)));
    ck_assert(yk_power_mark_equal(&mark, &longest));
    free(text);
    ck_assert(yk_power_mark_load(
        &mark, files_text("old", "{\"power\":\"auto\",\"stamp\":7,\"pairing\":2,\"paired\":true,"
                                 "\"confirmed\":true,\"expires_at\":9}")));
    ck_assert(yk_power_mark_equal(&mark, &old));
    ck_assert(yk_power_mark_load(&mark, files_text("no-expiry",
                                                   "{\"power\":\"on\",\"stamp\":7,\"pairing\":0,"
                                                   "\"paired\":false,\"confirmed\":false}")));
    ck_assert(mark.order.power == YK_POWER_ON && mark.order.stamp == 7 && mark.expires_at == 0);
    ck_assert(!yk_power_mark_load(&mark, files_text("cut", "{\"power\":\"on\"")));
    ck_assert(yk_power_mark_equal(&mark, &(struct yk_power_mark){0}));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        the_state_that_was_last_seen_returns_after_the_wait,
        a_missed_schedule_or_a_person_comes_first,
        a_restart_or_a_second_boot_during_the_wait_loses_nothing,
        the_wait_begins_when_the_network_works_and_has_a_limit,
        a_display_that_was_silent_or_disobedient_is_left_alone,
        without_read_back_only_a_restarted_receiver_gets_the_order_again,
        an_order_that_was_never_sent_is_sent_after_the_wait,
        a_restored_on_waits_for_its_display_only_if_that_is_the_order,
        without_any_mark_the_order_stands_for_the_last_state,
        the_longest_mark_and_one_of_release_0_2_0_are_read,
        NULL,
    };

    return suite_main("display after a boot", tests);
}

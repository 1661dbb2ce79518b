#include "display/power.h"

#include "lib/suite.h"
#include "unit/power_rig.h"

#define SECONDS(n) ((n) * YK_SECOND)
#define OPEN(...) power_rig_open(&rig, (struct power_model){__VA_ARGS__}, true, 1)
#define EXPECT(state, fault)                                     \
    do {                                                         \
        ck_assert_int_eq(yk_power_state(&rig.machine), (state)); \
        ck_assert_int_eq(yk_power_fault(&rig.machine), (fault)); \
    } while (0)

static struct power_rig rig;

static void set_and_run(enum yk_power power, yk_time duration)
{
    power_rig_set(&rig, power);
    power_rig_run(&rig, duration);
}

START_TEST(unset_power_touches_nothing)
{
    OPEN(0);
    power_rig_pair(&rig, true);
    yk_power_notice(&rig.machine, rig.now);
    ck_assert_uint_eq(yk_power_deadline(&rig.machine), YK_TIME_NEVER);
    EXPECT(YK_DISPLAY_NONE, YK_FAULT_NONE);

    rig.model.broken = YK_FAULT_DISPLAY_PASSWORD;
    set_and_run(YK_POWER_OFF, SECONDS(5));
    power_rig_set(&rig, YK_POWER_UNSET);
    ck_assert_uint_eq(yk_power_deadline(&rig.machine), YK_TIME_NEVER);
    ck_assert(!yk_power_is_off(&rig.machine));
    EXPECT(YK_DISPLAY_NONE, YK_FAULT_NONE);
}
END_TEST

START_TEST(on_waits_for_the_warm_up_and_then_selects_the_input)
{
    OPEN(.transition = SECONDS(50));
    set_and_run(YK_POWER_ON, SECONDS(45));
    EXPECT(YK_DISPLAY_CHANGING, YK_FAULT_NONE);
    power_rig_run(&rig, SECONDS(15));
    EXPECT(YK_DISPLAY_ON, YK_FAULT_NONE);
    ck_assert(rig.has_input);
    ck_assert_uint_eq(power_rig_commands(&rig), 2);
}
END_TEST

START_TEST(on_is_repeated_until_the_cool_down_has_ended)
{
    OPEN(.transition = SECONDS(25));
    rig.is_on = true;
    set_and_run(YK_POWER_OFF, SECONDS(1));
    set_and_run(YK_POWER_ON, SECONDS(70));
    EXPECT(YK_DISPLAY_ON, YK_FAULT_NONE);
    ck_assert(rig.has_input);
}
END_TEST

START_TEST(a_reading_from_before_a_reversed_command_does_not_confirm)
{
    OPEN(.ignores = true); /* as while it boots */
    set_and_run(YK_POWER_ON, SECONDS(4));
    set_and_run(YK_POWER_OFF, SECONDS(1));
    rig.model.ignores = false;
    power_rig_press(&rig, true); /* the first command takes effect */
    power_rig_run(&rig, SECONDS(20));
    ck_assert(!rig.is_on);
}
END_TEST

START_TEST(off_mutes_at_once_and_until_somebody_switches_on)
{
    OPEN(0);
    rig.is_on = true;
    power_rig_set(&rig, YK_POWER_OFF);
    ck_assert(yk_power_is_off(&rig.machine));
    power_rig_run(&rig, SECONDS(1));
    EXPECT(YK_DISPLAY_OFF, YK_FAULT_NONE);
    power_rig_press(&rig, true);
    power_rig_run(&rig, YK_POWER_POLL);
    EXPECT(YK_DISPLAY_ON, YK_FAULT_NONE);
    ck_assert(!yk_power_is_off(&rig.machine));
    power_rig_restart(&rig, false);
    power_rig_run(&rig, YK_HOUR);
    ck_assert(!yk_power_is_off(&rig.machine));
    ck_assert_uint_eq(power_rig_commands(&rig), 1);
}
END_TEST

START_TEST(a_display_that_ignores_off_stays_muted)
{
    OPEN(.ignores = true);
    rig.is_on = true;
    set_and_run(YK_POWER_OFF, YK_HOUR);
    EXPECT(YK_DISPLAY_ON, YK_FAULT_DISPLAY_NOT_SWITCHED);
    ck_assert(yk_power_is_off(&rig.machine));
}
END_TEST

START_TEST(each_stamp_acts_but_a_restart_does_not)
{
    OPEN(0);
    set_and_run(YK_POWER_ON, SECONDS(5));
    power_rig_press(&rig, false);
    power_rig_pair(&rig, true);
    power_rig_restart(&rig, false);
    power_rig_run(&rig, YK_HOUR);
    EXPECT(YK_DISPLAY_OFF, YK_FAULT_NONE);
    set_and_run(YK_POWER_ON, SECONDS(5));
    ck_assert(rig.is_on);
    ck_assert_uint_eq(rig.counts[YK_REQUEST_ON], 2);
}
END_TEST

START_TEST(a_failure_outlasts_a_restart_and_a_boot)
{
    for (int is_boot = 0; is_boot <= 1; is_boot++) {
        OPEN(.refuses_input = true);
        set_and_run(YK_POWER_ON, SECONDS(40));
        power_rig_restart(&rig, is_boot);
        power_rig_run(&rig, YK_HOUR);
        EXPECT(YK_DISPLAY_ON, YK_FAULT_DISPLAY_NOT_SWITCHED);

        power_rig_open(&rig, (struct power_model){.queues = true}, false, 1);
        set_and_run(YK_POWER_OFF, SECONDS(1));
        yk_power_dequeued(&rig.machine);
        yk_power_driver_failed(&rig.machine, YK_POWER_UNSUPPORTED);
        power_rig_restart(&rig, is_boot);
        EXPECT(YK_DISPLAY_UNKNOWN, YK_FAULT_POWER_UNSUPPORTED);
        power_rig_set(&rig, YK_POWER_ON);
        yk_power_driver_failed(&rig.machine, YK_POWER_UNSUPPORTED); /* of the previous order */
        power_rig_run(&rig, SECONDS(5));
        EXPECT(YK_DISPLAY_UNKNOWN, YK_FAULT_NONE);
    }
}
END_TEST

START_TEST(an_attempt_that_a_restart_cut_short_is_still_judged)
{
    OPEN(.ignores = true);
    rig.is_on = true;
    set_and_run(YK_POWER_OFF, SECONDS(5));
    power_rig_restart(&rig, false);
    power_rig_run(&rig, YK_POWER_POLL);
    EXPECT(YK_DISPLAY_ON, YK_FAULT_DISPLAY_NOT_SWITCHED);
}
END_TEST

static void route_away(bool is_own_source)
{
    rig.route = is_own_source ? POWER_OWN_SOURCE : POWER_OTHER_INPUT;
    yk_power_notice(&rig.machine, rig.now);
    power_rig_run(&rig, SECONDS(3));
}

START_TEST(a_tv_that_returns_to_its_own_source_while_it_starts_gets_the_input_again)
{
    OPEN(.is_cec = true);
    set_and_run(YK_POWER_ON, SECONDS(10));
    ck_assert_uint_eq(rig.counts[YK_REQUEST_SELECT], 2); /* the first may come too early */
    route_away(true);
    EXPECT(YK_DISPLAY_ON, YK_FAULT_NONE);
    for (int i = 0; i < 5; i++) {
        route_away(true);
    }
    ck_assert_uint_eq(rig.counts[YK_REQUEST_SELECT], 4);
    EXPECT(YK_DISPLAY_ON, YK_FAULT_DISPLAY_WRONG_INPUT);
}
END_TEST

START_TEST(a_person_keeps_the_input_that_they_chose)
{
    static const struct {
        bool was_on, is_own_source;
        unsigned after_s, selections;
    } cases[] = {{false, false, 3, 1}, {false, true, 34, 2}, {true, true, 3, 1}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        OPEN(.is_cec = true);
        set_and_run(cases[i].was_on ? YK_POWER_ON : YK_POWER_OFF, YK_HOUR);
        rig.counts[YK_REQUEST_SELECT] = 0;
        set_and_run(YK_POWER_ON, SECONDS(cases[i].after_s));
        route_away(cases[i].is_own_source);
        power_rig_run(&rig, YK_HOUR);
        ck_assert_uint_eq(rig.counts[YK_REQUEST_SELECT], cases[i].selections);
        EXPECT(YK_DISPLAY_ON, YK_FAULT_DISPLAY_WRONG_INPUT);
    }
}
END_TEST

START_TEST(a_restart_before_the_command_was_delivered_does_not_lose_it)
{
    OPEN(.broken = YK_FAULT_DISPLAY_UNREACHABLE);
    set_and_run(YK_POWER_ON, SECONDS(20));
    rig.model.broken = YK_FAULT_NONE;
    power_rig_restart(&rig, false);
    power_rig_run(&rig, SECONDS(5));
    EXPECT(YK_DISPLAY_ON, YK_FAULT_NONE);
}
END_TEST

START_TEST(a_restart_repeats_a_queued_command_with_its_expiry_until_it_was_sent)
{
    static const struct {
        enum yk_power power;
        bool is_paired;
        enum yk_display_request request;
    } cases[] = {{YK_POWER_ON, false, YK_REQUEST_ON},
                 {YK_POWER_OFF, true, YK_REQUEST_OFF},
                 {YK_POWER_AUTO, true, YK_REQUEST_ON},
                 {YK_POWER_AUTO, false, YK_REQUEST_OFF}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        yk_time expiry;

        power_rig_open(&rig, (struct power_model){.queues = true}, false, 1);
        power_rig_pair(&rig, cases[i].is_paired);
        set_and_run(cases[i].power, SECONDS(600));
        expiry =
            rig.machine.attempt.started_at + (cases[i].request == YK_REQUEST_ON ? 12 : 1) * YK_HOUR;
        for (unsigned commands = 2; commands <= 3; commands++) {
            power_rig_restart(&rig, false);
            ck_assert_uint_eq(yk_power_expiry(&rig.machine), expiry);
            power_rig_run(&rig, YK_POWER_SPREAD);
            ck_assert_uint_eq(rig.counts[cases[i].request], commands);
        }
        yk_power_dequeued(&rig.machine);
        power_rig_restart(&rig, false);
        power_rig_run(&rig, YK_HOUR);
        ck_assert_uint_eq(power_rig_commands(&rig), 3);
    }
}
END_TEST

START_TEST(a_new_order_does_not_inherit_the_expiry_of_a_queued_one)
{
    power_rig_open(&rig, (struct power_model){.queues = true}, false, 1);
    set_and_run(YK_POWER_OFF, 2 * YK_HOUR);
    power_rig_set(&rig, YK_POWER_OFF);
    ck_assert_uint_eq(yk_power_expiry(&rig.machine), rig.now + YK_HOUR);
}
END_TEST

START_TEST(auto_follows_each_pairing_and_switches_off_after_a_minute)
{
    OPEN(0);
    power_rig_set(&rig, YK_POWER_AUTO);
    power_rig_pair(&rig, true);
    power_rig_run(&rig, SECONDS(5));
    power_rig_press(&rig, false);
    power_rig_pair(&rig, true);
    power_rig_run(&rig, SECONDS(5));
    ck_assert(rig.is_on);
    power_rig_pair(&rig, false);
    power_rig_run(&rig, SECONDS(59));
    power_rig_pair(&rig, true);
    power_rig_run(&rig, YK_HOUR);
    ck_assert_uint_eq(rig.counts[YK_REQUEST_OFF], 0);
    power_rig_pair(&rig, false);
    power_rig_run(&rig, SECONDS(59));
    ck_assert(rig.is_on && !yk_power_is_off(&rig.machine));
    power_rig_run(&rig, SECONDS(1));
    ck_assert(!rig.is_on && yk_power_is_off(&rig.machine));
}
END_TEST

START_TEST(a_display_that_ignores_commands_gets_them_for_two_minutes)
{
    yk_time began;

    OPEN(.ignores = true);
    began = rig.now;
    set_and_run(YK_POWER_ON, SECONDS(29));
    EXPECT(YK_DISPLAY_CHANGING, YK_FAULT_NONE);
    power_rig_run(&rig, SECONDS(4));
    EXPECT(YK_DISPLAY_OFF, YK_FAULT_DISPLAY_NOT_SWITCHED);
    power_rig_run(&rig, YK_HOUR);
    ck_assert_uint_eq(rig.counts[YK_REQUEST_ON], 12);
    ck_assert_uint_lt(rig.last_at[YK_REQUEST_ON] - began, SECONDS(120));
    EXPECT(YK_DISPLAY_OFF, YK_FAULT_DISPLAY_NOT_SWITCHED);
    power_rig_press(&rig, true);
    power_rig_run(&rig, YK_POWER_POLL);
    EXPECT(YK_DISPLAY_ON, YK_FAULT_NONE);
}
END_TEST

START_TEST(a_remote_control_ends_an_attempt)
{
    OPEN(.transition = SECONDS(20));
    set_and_run(YK_POWER_ON, SECONDS(10));
    power_rig_press(&rig, false);
    power_rig_run(&rig, YK_HOUR);
    EXPECT(YK_DISPLAY_OFF, YK_FAULT_NONE);
    ck_assert_uint_eq(power_rig_commands(&rig), 1);
}
END_TEST

START_TEST(a_display_that_reports_nothing_is_unknown_and_gets_two_commands)
{
    OPEN(.is_mute = true);
    set_and_run(YK_POWER_ON, YK_HOUR);
    EXPECT(YK_DISPLAY_UNKNOWN, YK_FAULT_DISPLAY_NOT_SWITCHED);
    ck_assert_uint_eq(power_rig_commands(&rig), 2);
}
END_TEST

START_TEST(silence_after_off_is_no_fault)
{
    OPEN(.sleeps = true);
    rig.is_on = true;
    set_and_run(YK_POWER_OFF, SECONDS(5));
    EXPECT(YK_DISPLAY_UNKNOWN, YK_FAULT_NONE);
    power_rig_restart(&rig, false);
    power_rig_run(&rig, YK_HOUR);
    EXPECT(YK_DISPLAY_UNKNOWN, YK_FAULT_NONE);
    set_and_run(YK_POWER_OFF, YK_HOUR); /* a second "Close" */
    EXPECT(YK_DISPLAY_UNKNOWN, YK_FAULT_NONE);
    set_and_run(YK_POWER_ON, SECONDS(5));
    EXPECT(YK_DISPLAY_ON, YK_FAULT_NONE);
}
END_TEST

START_TEST(failures_are_reported_and_a_late_return_is_not_switched)
{
    static const enum yk_fault faults[] = {YK_FAULT_DISPLAY_UNREACHABLE, YK_FAULT_DISPLAY_PASSWORD,
                                           YK_FAULT_DISPLAY_CONTROL_FAILED};

    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) {
        OPEN(.broken = faults[i]);
        set_and_run(YK_POWER_ON, SECONDS(6));
        EXPECT(YK_DISPLAY_UNKNOWN, faults[i]);
        power_rig_run(&rig, SECONDS(114));
        ck_assert_uint_le(power_rig_commands(&rig), 14);
        power_rig_run(&rig,
                      faults[i] == YK_FAULT_DISPLAY_PASSWORD ? 0 : 12 * YK_HOUR - SECONDS(120));
        EXPECT(YK_DISPLAY_UNKNOWN, faults[i]);
        rig.model.broken = YK_FAULT_NONE;
        power_rig_run(&rig, YK_POWER_POLL);
        EXPECT(YK_DISPLAY_OFF, YK_FAULT_DISPLAY_NOT_SWITCHED);
    }
}
END_TEST

/* A display without power is unreachable, or its command fails. */
static const struct {
    enum yk_fault fault;
    bool can_read;
} absences[] = {{YK_FAULT_DISPLAY_UNREACHABLE, true},
                {YK_FAULT_DISPLAY_CONTROL_FAILED, true},
                {YK_FAULT_DISPLAY_CONTROL_FAILED, false}};

static void open_absent(size_t kind)
{
    power_rig_open(&rig,
                   (struct power_model){.broken = absences[kind].fault, .transition = SECONDS(90)},
                   absences[kind].can_read, 1);
}

START_TEST(on_waits_for_its_display_and_then_leaves_it_to_the_remote_control)
{
    for (size_t i = 0; i < 2 * sizeof absences / sizeof *absences; i++) {
        bool can_read = absences[i / 2].can_read;

        open_absent(i / 2);
        power_rig_pair(&rig, true);
        set_and_run(i % 2 == 0 ? YK_POWER_ON : YK_POWER_AUTO, YK_HOUR);
        memset(rig.counts, 0, sizeof rig.counts);
        power_rig_run(&rig, 11 * YK_HOUR - SECONDS(60));
        EXPECT(YK_DISPLAY_UNKNOWN, absences[i / 2].fault);
        ck_assert(!yk_power_is_undelivered(&rig.machine));
        ck_assert_uint_eq(rig.counts[YK_REQUEST_ON] + rig.counts[YK_REQUEST_READ], 11 * 120 - 2);

        rig.model.broken = YK_FAULT_NONE;
        power_rig_run(&rig, SECONDS(80));
        EXPECT(can_read ? YK_DISPLAY_CHANGING : YK_DISPLAY_UNKNOWN, YK_FAULT_NONE);
        power_rig_run(&rig, SECONDS(80));
        EXPECT(can_read ? YK_DISPLAY_ON : YK_DISPLAY_UNKNOWN, YK_FAULT_NONE);
        ck_assert(rig.is_on && rig.has_input == can_read);

        power_rig_press(&rig, false);
        power_rig_restart(&rig, false);
        power_rig_run(&rig, YK_HOUR);
        ck_assert(!rig.is_on);
    }
}
END_TEST

START_TEST(a_restart_neither_ends_the_wait_nor_extends_it)
{
    for (size_t i = 0; i < 2 * sizeof absences / sizeof *absences; i++) {
        bool is_late = i % 2 != 0;

        open_absent(i / 2);
        set_and_run(YK_POWER_ON, 6 * YK_HOUR);
        power_rig_restart(&rig, false);
        power_rig_run(&rig, 6 * YK_HOUR - (is_late ? 0 : SECONDS(60)));
        EXPECT(YK_DISPLAY_UNKNOWN, absences[i / 2].fault);
        rig.model.broken = YK_FAULT_NONE;
        power_rig_run(&rig, YK_HOUR);
        ck_assert(rig.is_on == !is_late);
    }
}
END_TEST

START_TEST(a_wait_also_ends_while_the_agent_is_stopped)
{
    open_absent(0);
    set_and_run(YK_POWER_ON, YK_HOUR);
    rig.now += 11 * YK_HOUR;
    rig.model.broken = YK_FAULT_NONE;
    power_rig_restart(&rig, false);
    power_rig_run(&rig, YK_HOUR);
    EXPECT(YK_DISPLAY_OFF, YK_FAULT_DISPLAY_NOT_SWITCHED);
}
END_TEST

START_TEST(off_ends_the_wait_and_does_not_wait_itself)
{
    for (size_t i = 0; i < 2 * sizeof absences / sizeof *absences; i++) {
        bool is_in_use = i % 2 != 0;

        open_absent(i / 2);
        set_and_run(YK_POWER_ON, YK_HOUR);
        set_and_run(YK_POWER_OFF, YK_POWER_LIMIT);
        rig.model.broken = YK_FAULT_NONE;
        rig.is_on = is_in_use;
        power_rig_restart(&rig, false);
        power_rig_run(&rig, YK_HOUR);
        ck_assert(rig.is_on == is_in_use);
    }
}
END_TEST

START_TEST(a_late_display_that_ignores_on_gets_it_for_two_minutes)
{
    open_absent(0);
    set_and_run(YK_POWER_ON, YK_HOUR);
    rig.model = (struct power_model){.ignores = true};
    rig.counts[YK_REQUEST_ON] = 0;
    power_rig_run(&rig, YK_HOUR);
    ck_assert_uint_eq(rig.counts[YK_REQUEST_ON], 12);
    EXPECT(YK_DISPLAY_OFF, YK_FAULT_DISPLAY_NOT_SWITCHED);
}
END_TEST

START_TEST(an_accepted_on_does_not_wait_for_a_display_that_vanishes)
{
    OPEN(.ignores = true);
    set_and_run(YK_POWER_ON, SECONDS(5));
    rig.model.broken = YK_FAULT_DISPLAY_UNREACHABLE;
    power_rig_run(&rig, YK_HOUR);
    rig.model = (struct power_model){};
    power_rig_run(&rig, YK_HOUR);
    EXPECT(YK_DISPLAY_OFF, YK_FAULT_DISPLAY_NOT_SWITCHED);
}
END_TEST

START_TEST(a_refused_input_stays_a_fault_although_the_display_is_on)
{
    OPEN(.refuses_input = true);
    set_and_run(YK_POWER_ON, SECONDS(29));
    EXPECT(YK_DISPLAY_ON, YK_FAULT_NONE);
    power_rig_run(&rig, SECONDS(6));
    EXPECT(YK_DISPLAY_ON, YK_FAULT_DISPLAY_NOT_SWITCHED);
    power_rig_run(&rig, YK_HOUR);
    EXPECT(YK_DISPLAY_ON, YK_FAULT_DISPLAY_NOT_SWITCHED);
    rig.model.refuses_input = false;
    set_and_run(YK_POWER_ON, SECONDS(5));
    EXPECT(YK_DISPLAY_ON, YK_FAULT_NONE);
}
END_TEST

static const enum yk_fault failures[] = {
    YK_FAULT_DISPLAY_UNREACHABLE, YK_FAULT_DISPLAY_CONTROL_FAILED, YK_FAULT_DISPLAY_NOT_SWITCHED};

/* Runs until this long after the first "on", and expects no fault at any time. */
static void run_without_fault(yk_time duration)
{
    yk_time first = 0;

    while (first == 0 || rig.now + SECONDS(1) / 10 < first + duration) {
        power_rig_run(&rig, SECONDS(1) / 10);
        ck_assert_int_eq(yk_power_fault(&rig.machine), YK_FAULT_NONE);
        first = first != 0 ? first : rig.last_at[YK_REQUEST_ON];
    }
}

START_TEST(a_status_that_fails_is_no_fault_for_30_seconds_after_on)
{
    for (size_t i = 0; i < 2 * sizeof failures / sizeof *failures; i++) {
        OPEN(.deaf = failures[i / 2]);
        power_rig_set(&rig, YK_POWER_ON);
        run_without_fault(SECONDS(30));
        EXPECT(YK_DISPLAY_CHANGING, YK_FAULT_NONE);
        if (i % 2 == 0) {
            power_rig_run(&rig, SECONDS(3));
            EXPECT(YK_DISPLAY_UNKNOWN, failures[i / 2]);
        }
        rig.model.deaf = YK_FAULT_NONE;
        power_rig_run(&rig, SECONDS(3));
        EXPECT(YK_DISPLAY_ON, YK_FAULT_NONE);
        ck_assert(rig.has_input);
    }
}
END_TEST

START_TEST(a_display_that_goes_deaf_soon_after_it_reported_on_stays_on)
{
    for (size_t i = 0; i < sizeof failures / sizeof *failures; i++) {
        OPEN(.is_cec = true); /* so it is read again after 4 s */
        set_and_run(YK_POWER_ON, SECONDS(3));
        rig.model.deaf = failures[i];
        run_without_fault(SECONDS(30));
        EXPECT(YK_DISPLAY_ON, YK_FAULT_NONE);
        power_rig_run(&rig, YK_POWER_POLL);
        EXPECT(YK_DISPLAY_UNKNOWN, failures[i]);
    }
}
END_TEST

START_TEST(a_failed_on_or_off_is_a_fault_also_soon_after_on)
{
    for (int is_off = 0; is_off <= 1; is_off++) {
        OPEN(.ignores = true);
        set_and_run(YK_POWER_ON, SECONDS(4));
        rig.model.broken = YK_FAULT_DISPLAY_CONTROL_FAILED;
        set_and_run(is_off ? YK_POWER_OFF : YK_POWER_ON, SECONDS(4));
        EXPECT(YK_DISPLAY_UNKNOWN, YK_FAULT_DISPLAY_CONTROL_FAILED);
    }
    OPEN(.ignores = true); /* the repetition of one order */
    set_and_run(YK_POWER_ON, SECONDS(4));
    power_rig_run(&rig, rig.last_at[YK_REQUEST_ON] + YK_POWER_RETRY - 1 - rig.now);
    rig.model.broken = YK_FAULT_DISPLAY_CONTROL_FAILED;
    power_rig_run(&rig, SECONDS(1));
    EXPECT(YK_DISPLAY_UNKNOWN, YK_FAULT_DISPLAY_CONTROL_FAILED);
}
END_TEST

START_TEST(without_read_back_one_accepted_command_is_all)
{
    power_rig_open(&rig, (struct power_model){.broken = YK_FAULT_DISPLAY_CONTROL_FAILED}, false, 1);
    set_and_run(YK_POWER_OFF, SECONDS(1));
    EXPECT(YK_DISPLAY_UNKNOWN, YK_FAULT_DISPLAY_CONTROL_FAILED);
    rig.model.broken = YK_FAULT_NONE;
    power_rig_run(&rig, SECONDS(2));
    EXPECT(YK_DISPLAY_UNKNOWN, YK_FAULT_NONE);
    ck_assert_uint_eq(rig.counts[YK_REQUEST_OFF], 2);
    ck_assert_uint_eq(yk_power_deadline(&rig.machine), YK_TIME_NEVER);
}
END_TEST

START_TEST(hints_bring_a_read_forward_but_cannot_flood_the_display)
{
    unsigned reads;

    OPEN(0);
    set_and_run(YK_POWER_ON, SECONDS(10));
    power_rig_press(&rig, false);
    reads = rig.counts[YK_REQUEST_READ];
    for (int i = 0; i < 100; i++) {
        yk_power_notice(&rig.machine, rig.now);
        power_rig_run(&rig, 99 * YK_MS);
        EXPECT(YK_DISPLAY_OFF, YK_FAULT_NONE);
    }
    ck_assert_uint_eq(rig.counts[YK_REQUEST_READ] - reads, 5);
}
END_TEST

START_TEST(sixty_displays_wake_spread_over_three_seconds)
{
    unsigned in_second[3] = {0};

    for (uint64_t seed = 0; seed < 60; seed++) {
        yk_time began;

        power_rig_open(&rig, (struct power_model){0}, true, seed);
        began = rig.now;
        set_and_run(YK_POWER_ON, SECONDS(3));
        ck_assert(rig.is_on);
        in_second[(rig.last_at[YK_REQUEST_ON] - began - 1) / YK_SECOND]++;
    }
    for (size_t i = 0; i < 3; i++) {
        ck_assert_uint_ge(in_second[i], 10);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        unset_power_touches_nothing,
        on_waits_for_the_warm_up_and_then_selects_the_input,
        on_is_repeated_until_the_cool_down_has_ended,
        a_reading_from_before_a_reversed_command_does_not_confirm,
        off_mutes_at_once_and_until_somebody_switches_on,
        a_display_that_ignores_off_stays_muted,
        each_stamp_acts_but_a_restart_does_not,
        a_failure_outlasts_a_restart_and_a_boot,
        an_attempt_that_a_restart_cut_short_is_still_judged,
        a_tv_that_returns_to_its_own_source_while_it_starts_gets_the_input_again,
        a_person_keeps_the_input_that_they_chose,
        a_restart_before_the_command_was_delivered_does_not_lose_it,
        a_restart_repeats_a_queued_command_with_its_expiry_until_it_was_sent,
        a_new_order_does_not_inherit_the_expiry_of_a_queued_one,
        auto_follows_each_pairing_and_switches_off_after_a_minute,
        a_display_that_ignores_commands_gets_them_for_two_minutes,
        a_remote_control_ends_an_attempt,
        a_display_that_reports_nothing_is_unknown_and_gets_two_commands,
        silence_after_off_is_no_fault,
        failures_are_reported_and_a_late_return_is_not_switched,
        on_waits_for_its_display_and_then_leaves_it_to_the_remote_control,
        a_restart_neither_ends_the_wait_nor_extends_it,
        a_wait_also_ends_while_the_agent_is_stopped,
        off_ends_the_wait_and_does_not_wait_itself,
        a_late_display_that_ignores_on_gets_it_for_two_minutes,
        an_accepted_on_does_not_wait_for_a_display_that_vanishes,
        a_refused_input_stays_a_fault_although_the_display_is_on,
        a_status_that_fails_is_no_fault_for_30_seconds_after_on,
        a_display_that_goes_deaf_soon_after_it_reported_on_stays_on,
        a_failed_on_or_off_is_a_fault_also_soon_after_on,
        without_read_back_one_accepted_command_is_all,
        hints_bring_a_read_forward_but_cannot_flood_the_display,
        sixty_displays_wake_spread_over_three_seconds,
        NULL,
    };

    return suite_main("display power", tests);
}

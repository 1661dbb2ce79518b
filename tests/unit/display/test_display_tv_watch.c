#include "display/tv_watch.h"

#include "lib/suite.h"
#include "unit/power_rig.h"

#define NOTHING YK_NO_FAULTS
#define WARNING YK_FAULTS(YK_FAULT_NO_TV)
#define ALERT YK_FAULTS(YK_FAULT_NO_TV, YK_FAULT_DISPLAY_MISSING)
#define STAYS(duration, faults) ck_assert(stays(duration, faults))
#define AFTER(duration, faults) ck_assert(yk_faults_equal(run(duration), faults))
#define ALMOST (YK_TV_WAIT - YK_SECOND)
#define SETTLED (10 * YK_SECOND)

static struct power_rig rig;
static struct yk_tv_watch watch;
static struct yk_tv_facts facts;

/* A paired screen without a TV. */
static void start(enum yk_display_type control)
{
    power_rig_open(&rig, (struct power_model){0}, control != YK_DISPLAY_BY_DRIVER, 1);
    watch = (struct yk_tv_watch){0};
    facts = (struct yk_tv_facts){
        .is_absent = true, .is_paired = true, .control = control, .power = &rig.machine};
}

static void plug(bool is_connected)
{
    facts.is_connected = is_connected;
    facts.is_absent = !is_connected;
}

static yk_faults run(yk_time duration)
{
    yk_faults faults = NOTHING;

    for (yk_time passed = 0; passed < duration; passed += YK_SECOND) {
        power_rig_run(&rig, YK_SECOND);
        faults = yk_tv_watch_update(&watch, &facts, rig.now);
    }
    return faults;
}

static bool stays(yk_time duration, yk_faults faults)
{
    for (yk_time passed = 0; passed < duration; passed += YK_SECOND) {
        if (!yk_faults_equal(run(YK_SECOND), faults)) {
            return false;
        }
    }
    return true;
}

START_TEST(a_missing_tv_alone_is_a_warning_and_only_while_paired)
{
    start(YK_DISPLAY_BY_DRIVER);
    facts.power = NULL;
    STAYS(YK_HOUR, WARNING);
    facts.is_paired = false;
    STAYS(YK_HOUR, NOTHING);
}
END_TEST

START_TEST(it_is_a_fault_two_minutes_after_switching_on_until_a_tv_appears)
{
    start(YK_DISPLAY_BY_PJLINK);
    power_rig_set(&rig, YK_POWER_ON);
    STAYS(ALMOST, WARNING);
    ck_assert(rig.is_on);
    AFTER(SETTLED, ALERT);
    power_rig_set(&rig, YK_POWER_ON); /* trying again does not end the alert */
    STAYS(YK_HOUR, ALERT);
    plug(true);
    STAYS(YK_SECOND, NOTHING);
    plug(false);
    STAYS(YK_HOUR, WARNING);
}
END_TEST

START_TEST(a_night_in_standby_and_a_slow_morning_raise_nothing)
{
    start(YK_DISPLAY_BY_CEC);
    power_rig_set(&rig, YK_POWER_ON);
    AFTER(YK_HOUR, ALERT);
    power_rig_set(&rig, YK_POWER_OFF);
    STAYS(8 * YK_HOUR, NOTHING);
    power_rig_set(&rig, YK_POWER_ON);
    STAYS(ALMOST, WARNING);
    plug(true);
    STAYS(YK_HOUR, NOTHING);
}
END_TEST

START_TEST(a_tv_that_leaves_cec_too_is_in_standby_unless_switching_on_fails)
{
    start(YK_DISPLAY_BY_CEC);
    plug(true);
    power_rig_set(&rig, YK_POWER_ON);
    STAYS(SETTLED, NOTHING);
    plug(false);
    rig.model.broken = YK_FAULT_DISPLAY_UNREACHABLE;
    STAYS(YK_HOUR, WARNING);
    facts.control = YK_DISPLAY_BY_PJLINK; /* which does not need the cable */
    STAYS(YK_SECOND, YK_FAULTS(YK_FAULT_NO_TV, YK_FAULT_DISPLAY_UNREACHABLE));
    facts.control = YK_DISPLAY_BY_CEC;
    power_rig_set(&rig, YK_POWER_OFF);
    STAYS(YK_HOUR, NOTHING);
    power_rig_set(&rig, YK_POWER_ON);
    AFTER(SETTLED, YK_FAULTS(YK_FAULT_NO_TV, YK_FAULT_DISPLAY_UNREACHABLE));
}
END_TEST

START_TEST(a_tv_that_reports_standby_is_meant_to_be_off)
{
    start(YK_DISPLAY_BY_PJLINK);
    power_rig_set(&rig, YK_POWER_ON);
    STAYS(SETTLED, WARNING);
    power_rig_press(&rig, false);
    AFTER(YK_POWER_POLL, NOTHING);
    STAYS(YK_HOUR, NOTHING);
}
END_TEST

START_TEST(no_alert_without_display_control_a_source_or_knowledge_of_the_port)
{
    start(YK_DISPLAY_BY_DRIVER);
    power_rig_set(&rig, YK_POWER_ON);
    STAYS(YK_HOUR, WARNING);
    power_rig_set(&rig, YK_POWER_OFF);
    STAYS(YK_HOUR, NOTHING);

    start(YK_DISPLAY_BY_COMMAND);
    facts.is_paired = false;
    power_rig_set(&rig, YK_POWER_ON);
    STAYS(YK_HOUR, NOTHING);
    facts.is_paired = true;
    facts.is_absent = false;
    STAYS(YK_HOUR, NOTHING);
}
END_TEST

START_TEST(a_restart_switches_nothing_on_but_a_boot_may)
{
    start(YK_DISPLAY_BY_PJLINK);
    plug(true);
    power_rig_set(&rig, YK_POWER_ON);
    STAYS(SETTLED, NOTHING);
    plug(false);
    power_rig_restart(&rig, false);
    watch = (struct yk_tv_watch){0};
    STAYS(YK_HOUR, WARNING);

    power_rig_press(&rig, false); /* a power cut */
    power_rig_restart(&rig, true);
    watch = (struct yk_tv_watch){0};
    AFTER(YK_POWER_BOOT_WAIT + ALMOST, WARNING);
    AFTER(SETTLED, ALERT);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_missing_tv_alone_is_a_warning_and_only_while_paired,
        it_is_a_fault_two_minutes_after_switching_on_until_a_tv_appears,
        a_night_in_standby_and_a_slow_morning_raise_nothing,
        a_tv_that_leaves_cec_too_is_in_standby_unless_switching_on_fails,
        a_tv_that_reports_standby_is_meant_to_be_off,
        no_alert_without_display_control_a_source_or_knowledge_of_the_port,
        a_restart_switches_nothing_on_but_a_boot_may,
        NULL,
    };

    return suite_main("display tv watch", tests);
}

#include "evening.h"

#include "alert_laws.h"
#include "change_laws.h"
#include "clients.h"
#include "mishaps.h"
#include "night.h"
#include "orders.h"
#include "run_laws.h"
#include "staff.h"

static void on_turn(void)
{
    timetable_advance();
    change_laws_check();
    clients_receive();
}

static void pass_until(yk_time end)
{
    while (bar.now < end) {
        bar_pass(end - bar.now < YK_SECOND ? end - bar.now : YK_SECOND);
        orders_extend();
        mishaps_repair();
        alert_laws_check();
        run_laws_check();
    }
}

/* Most happens around the full minute, when runs start. */
static void play_minute(yk_time minute, unsigned bustle)
{
    static const int edges_ms[] = {-30000, -25000, -20000, -15000, -10000, -6000, -2000, -200,
                                   -5,     0,      5,      200,    2000,   6000,  15000, 30000};

    for (size_t i = 1; i < sizeof edges_ms / sizeof *edges_ms; i++) {
        int offset_ms = edges_ms[i] - roll((size_t)(edges_ms[i] - edges_ms[i - 1]));

        pass_until((yk_time)((int64_t)minute + offset_ms * (int64_t)YK_MS));
        if (offset_ms > 0 && offset_ms <= 200 && chance(80)) {
            mishaps_crash();
        }
        if (chance(bustle / 3)) {
            mishaps_strike();
        }
        if (bar.control != NULL && chance(bustle)) {
            staff_act();
        }
    }
}

static void repair_all(void)
{
    while (!mishaps_repair() || bar.now < (BUSY_MINUTES + 2) * MINUTE) {
        pass_until(bar.now + YK_SECOND);
    }
    pass_until(bar.now + 30 * YK_SECOND);
    EACH_PLACE (tuner, TUNERS) {
        bar.nodes[tuner].is_tuner_slow = bar.nodes[tuner].traits.tuned.is_standby = false;
        bar_describe(id_of(tuner));
        change_laws_adopt(tuner);
        orders_add(tuner, CHANNEL, venue_read(tuner, CHANNEL), NULL, NULL);
    }
}

/* In the bustle, somebody has usually changed a screen before its lock ends. */
static void play_party(void)
{
    yk_time minute = (bar.now + 25 * YK_SECOND) / MINUTE + 1;

    staff_tidy_up();
    for (size_t i = 0; i < SCHEDULES; i++) {
        if (chance(600)) {
            timetable_append(&timetable.schedules[i], (int)minute);
        }
    }
    pass_until(minute * MINUTE - 10 * YK_SECOND);
    staff_begin_party();
    pass_until(minute * MINUTE + 10 * YK_SECOND);
    staff_act_at_party();
    pass_until(minute * MINUTE + 100 * YK_SECOND);
}

/* A schedule's problem ends with a run that works. */
static void run_each_schedule(void)
{
    for (size_t i = 0; i < SCHEDULES; i++) {
        yk_time minute = (bar.now + 5 * YK_SECOND) / MINUTE + 1;

        staff_tidy_up();
        timetable_append(&timetable.schedules[i], (int)minute);
        pass_until(minute * MINUTE + 25 * YK_SECOND);
    }
}

void evening_run(uint64_t seed)
{
    unsigned bustle = 200 + (unsigned)roll(600);

    venue_open(seed);
    orders_begin();
    change_laws_begin();
    run_laws_begin();
    alert_laws_begin();
    clients_begin(run_laws_shown);
    mishaps_begin();
    venue_save_rooms();
    venue_save_accounts();
    timetable_begin();
    clients_connect();
    bar.on_turn = on_turn;
    for (yk_time minute = 1; minute <= BUSY_MINUTES; minute++) {
        play_minute(minute * MINUTE, bustle);
    }
    repair_all();
    play_party();
    run_each_schedule();
    for (yk_time repaired_at = bar.now; !alert_laws_are_over(repaired_at);) {
        pass_until(bar.now + 10 * YK_SECOND);
    }
    run_laws_end();
    night_run();
}

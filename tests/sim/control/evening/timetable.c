#include "timetable.h"

#include <assert.h>

#include "base/refusal.h"
#include "clients.h"
#include "orders.h"

#define EPOCH_S 1800000000
#define TEXT_SIZE 1024

struct timetable timetable;

static void draw_lines(struct schedule *schedule, unsigned screens)
{
    int source = chance(500) ? SAT : SAT + roll(4);
    int volume = chance(300) ? 1 + roll(9) : NOTHING;

    EACH_PLACE (screen, screens & schedule->owner->screens) {
        schedule->places |= ONLY(screen) | (TUNERS & ONLY(source));
        schedule->values[screen][SOURCE] = source;
        schedule->values[screen][VOLUME] = volume;
        if (schedule->naming == BY_ID && is_in(WALL, screen)) {
            schedule->values[screen][TILE] = 1 + screen - DECK_LEFT;
        }
    }
}

static void draw_preset(struct schedule *schedule)
{
    schedule->naming = chance(500) ? BY_ID : chance(600) ? BY_ROOM : BY_PATTERN;
    if (schedule->naming == BY_PATTERN) {
        draw_lines(schedule, SCREENS);
    } else {
        draw_lines(schedule, LOUNGE);
        draw_lines(schedule, schedule->naming == BY_ID && chance(300) ? WALL : DECK);
    }
    EACH_PLACE (tuner, schedule->places & TUNERS) {
        schedule->values[tuner][CHANNEL] = 206 + roll(2);
    }
}

static void append_line(char lines[TEXT_SIZE], const struct schedule *schedule, int screen)
{
    const int *values = schedule->values[screen];
    const char *words[] = {[BY_ID] = id_of(screen),
                           [BY_ROOM] = is_in(LOUNGE, screen) ? "room:Lounge" : "room:Deck",
                           [BY_PATTERN] = "*"};

    if (strstr(lines, words[schedule->naming]) != NULL) {
        return;
    }
    yk_append(lines, TEXT_SIZE, ",", "{'screen':'%s','source':'%s'", words[schedule->naming],
              id_of(values[SOURCE]));
    if (values[TILE] != NOTHING) {
        yk_append(lines, TEXT_SIZE, ",", "'tile':[1,2,1,%d]", values[TILE]);
    }
    if (values[VOLUME] != NOTHING) {
        yk_append(lines, TEXT_SIZE, ",", "'set':{'volume':%d}", values[VOLUME]);
    }
    yk_append(lines, TEXT_SIZE, "", "}");
}

void timetable_save_presets(void)
{
    for (size_t i = 0; i < SCHEDULES; i++) {
        const struct schedule *schedule = &timetable.schedules[i];
        char lines[TEXT_SIZE] = "";
        char channels[TEXT_SIZE] = "";

        EACH_PLACE (screen, schedule->places & SCREENS) {
            append_line(lines, schedule, screen);
        }
        EACH_PLACE (tuner, schedule->places & TUNERS) {
            yk_append(channels, sizeof channels, ",", "'%s':'%d'", id_of(tuner),
                      schedule->values[tuner][CHANNEL]);
        }
        MUST("root PUT /salvos/%s {'lines':[%s],'channels':{%s}}", schedule->name, lines, channels);
    }
}

static void add_run(const struct schedule *schedule, int minute)
{
    assert(timetable.count < RUNS_MAX && minute < 60);

    struct run *run = &timetable.runs[timetable.count++];

    *run = (struct run){.schedule = schedule, .minute = minute};
    EACH_PLACE (place, EVERYWHERE) {
        run->turns[place] = (struct turn){.at = run_due(run), .deferred_at = YK_TIME_NEVER};
    }
}

static void save_schedule(const struct schedule *schedule)
{
    char times[TEXT_SIZE] = "'07:00'";

    EACH_RUN (run) {
        if (run->schedule == schedule) {
            yk_append(times, sizeof times, ",", "'08:%02d'", run->minute);
        }
    }
    MUST("%s PUT /schedules/%s {'salvo':'%s','days':['fri'],'times':[%s]}", schedule->owner->name,
         schedule->name, schedule->name, times);
}

void timetable_begin(void)
{
    /* Runs of the same minute start in the order of their names. */
    timetable = (struct timetable){.schedules = {{.name = "final", .owner = &accounts[ROOT]},
                                                 {.name = "golf", .owner = &accounts[LENA]},
                                                 {.name = "match", .owner = &accounts[MARC]},
                                                 {.name = "race", .owner = &accounts[DIRK]}}};
    for (int i = 0; i < BUSY_MINUTES * SCHEDULES; i++) {
        if (chance(250)) {
            add_run(&timetable.schedules[i % SCHEDULES], 1 + i / SCHEDULES);
        }
    }
    for (size_t i = 0; i < SCHEDULES; i++) {
        draw_preset(&timetable.schedules[i]);
    }
    timetable_save_presets();
    for (size_t i = 0; i < SCHEDULES; i++) {
        save_schedule(&timetable.schedules[i]);
    }
}

void timetable_append(const struct schedule *schedule, int minute)
{
    add_run(schedule, minute);
    save_schedule(schedule);
}

unsigned timetable_unit(const struct run *run, int screen)
{
    return run->schedule->values[screen][TILE] != NOTHING ? WALL : ONLY(screen);
}

bool timetable_can_reach(const struct run *run, int screen)
{
    EACH_PLACE (place, timetable_unit(run, screen) | ONLY(run->schedule->values[screen][SOURCE])) {
        if (venue.places[place].installed_at > run_due(run)) {
            return false;
        }
    }
    return run->schedule->owner != &accounts[MARC] || is_in(LOUNGE, screen) ||
           venue.marc_limited_until < run_due(run);
}

static void order_screen(int screen, const int *values, const struct account *who, struct run *run)
{
    orders_add(screen, SOURCE, values[SOURCE], who, run);
    orders_add(screen, TILE, values[TILE], who, run);
    if (values[VOLUME] != NOTHING) {
        orders_add(screen, VOLUME, values[VOLUME], who, run);
    }
    if (run != NULL) {
        run->turns[screen].order = orders_newest(screen, SOURCE);
    }
}

void timetable_order(const struct schedule *schedule, unsigned places, const struct account *who,
                     struct run *run)
{
    EACH_PLACE (screen, places & who->screens) {
        /* A pattern stands for the screens of whoever runs it. */
        int line = schedule->naming == BY_PATTERN ? venue_next(schedule->places, 0) : screen;

        if (is_in(schedule->places, line)) {
            order_screen(screen, schedule->values[line], who, run);
            history_count(EVENT_RUN_MEETS_LOCK,
                          run != NULL && bar.now < venue.places[screen].lock.until);
        }
    }
    /* A channel may go with any part of a delayed run. */
    EACH_PLACE (tuner, schedule->places & TUNERS) {
        orders_add(tuner, CHANNEL, schedule->values[tuner][CHANNEL], who, run);
    }
}

void timetable_lose_deferrals(int place)
{
    EACH_RUN (run) {
        /* A wall is deferred only as a whole. */
        EACH_PLACE (lost, timetable_unit(run, place)) {
            run->turns[lost].is_lost |= run->turns[lost].deferred_at != YK_TIME_NEVER;
        }
        run->has_come = false; /* it may yet be caught up */
    }
}

/* The end of a lock gives the screen what the run has for it, but tunes nothing. */
static void follow_lock(struct run *run, int screen, bool is_locked)
{
    struct turn *turn = &run->turns[screen];

    if (is_locked && turn->order != NULL && order_is_open(turn->order)) {
        turn->waits = true;
        turn->has_met_lock |= turn->order->given_at == bar.now;
    } else if (!is_locked && turn->waits) {
        turn->waits = false;
        turn->released_at = bar.now;
        if (turn->has_come || turn->is_lost) {
            order_screen(screen, run->schedule->values[screen], run->schedule->owner, run);
            for (enum aspect aspect = SOURCE; aspect <= VOLUME; aspect++) {
                struct order *order = orders_newest(screen, aspect);

                if (order != NULL && order->run == run && order->given_at == bar.now) {
                    order->has_waited = true;
                }
            }
        }
    }
}

void timetable_advance(void)
{
    unsigned locked = 0;

    EACH_PLACE (screen, SCREENS) {
        locked |= bar.now < venue.places[screen].lock.until ? ONLY(screen) : 0;
    }
    EACH_RUN (run) {
        unsigned places = 0;

        EACH_PLACE (place, run->schedule->places) {
            struct turn *turn = &run->turns[place];

            if (!turn->has_come && !turn->is_skipped && turn->at <= bar.now) {
                turn->has_come = true;
                places |= ONLY(place);
            } else if (turn->is_lost && !run->has_come && run_due(run) <= bar.now) {
                places |= ONLY(place);
            }
        }
        EACH_PLACE (screen, SCREENS) {
            places |= venue_take_due(&run->turns[screen].holds_until) ? ONLY(screen) : 0;
        }
        run->has_come = run_due(run) <= bar.now;
        if (places != 0) {
            timetable_order(run->schedule, places, run->schedule->owner, run);
        }
        EACH_PLACE (screen, run->schedule->places & SCREENS) {
            follow_lock(run, screen, (locked & timetable_unit(run, screen)) != 0);
        }
    }
}

yk_time timetable_time(const json_t *seconds)
{
    return (yk_time)((json_number_value(seconds) - EPOCH_S) * 1000 + 0.5) * YK_MS;
}

struct run *timetable_find(const char *name, const json_t *due)
{
    EACH_RUN (run) {
        if (yk_text_is(run->schedule->name, name) && run_due(run) == timetable_time(due)) {
            return run;
        }
    }
    history_fail("each-run-has-one-result", "%s has a run that was never due", name);
}

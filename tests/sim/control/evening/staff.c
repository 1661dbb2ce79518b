#include "staff.h"

#include "clients.h"
#include "orders.h"
#include "timetable.h"

struct selection {
    const char *word;
    unsigned screens;
};

static struct selection select_screens(const struct account *who)
{
    int screen = venue_pick(who->screens);

    if (chance(400)) {
        return (struct selection){id_of(screen), ONLY(screen)};
    }
    if (chance(200)) {
        return (struct selection){"*", who->screens};
    }
    if (is_in(LOUNGE, screen)) {
        return (struct selection){"room:Lounge", LOUNGE};
    }
    return chance(500) ? (struct selection){"room:Deck", DECK}
                       : (struct selection){"Deckwall", WALL};
}

static void switch_to(const struct account *who, struct selection chosen, int source)
{
    EACH_PLACE (screen, chosen.screens) {
        orders_add(screen, SOURCE, source, who, NULL);
        orders_add(screen, TILE, chosen.screens == WALL ? 1 + screen - DECK_LEFT : NOTHING, who,
                   NULL);
    }
    clients_call("%s POST /switch {'screens':['%s'],'source':'%s','partial':true}", who->name,
                 chosen.word, id_of(source));
}

static void switch_screens(const struct account *who)
{
    struct selection chosen = select_screens(who);

    switch_to(who, chosen, SAT + roll(4));
}

static void set_volume(const struct account *who)
{
    int screen = venue_pick(who->screens);
    int volume = 10 + roll(90);

    orders_add(screen, VOLUME, volume, who, NULL);
    clients_call("%s POST /switch {'screens':['%s'],'set':{'volume':%d}}", who->name, id_of(screen),
                 volume);
}

static void tune(const struct account *who)
{
    int tuner = venue_pick(TUNERS);
    int channel = 200 + roll(8);

    orders_add(tuner, CHANNEL, channel, who, NULL);
    clients_call("%s POST /switch {'screens':['%s'],'set':{'tv_channel':'%d'}}", who->name,
                 id_of(tuner), channel);
}

static void run_preset(const struct account *who)
{
    const struct schedule *schedule = &timetable.schedules[roll(SCHEDULES)];

    timetable_order(schedule, EVERYWHERE, who, NULL);
    clients_call("%s POST /salvos/%s/run {'partial':%s}", who->name, schedule->name,
                 ONE_OF("true", "false"));
}

static void undo(const struct account *who)
{
    EACH_PLACE (place, EVERYWHERE) {
        for (enum aspect aspect = 0; aspect < ASPECTS; aspect++) {
            EACH_ORDER (order, place, aspect) {
                if (order->who == who && order->run == NULL) {
                    orders_add(place, aspect, ANYTHING, who, NULL);
                    break;
                }
            }
        }
    }
    clients_call("%s POST /undo", who->name);
}

/* The places that a call has been accepted for. */
static unsigned places_in(const json_t *answer, const char *member)
{
    const json_t *lines = clients_is_accepted(answer) ? json_object_get(answer, member) : NULL;
    unsigned places = 0;

    for (size_t i = 0; i < json_array_size(lines); i++) {
        places |= ONLY(venue_place_of(yk_text_of(json_array_get(lines, i), "screen")));
    }
    return places;
}

static void lock_for(const struct account *who, int minutes)
{
    yk_time until = bar.now + (yk_time)minutes * MINUTE - YK_MS;
    unsigned screens = places_in(ASK("%s PUT /locks {'screens':['%s'],'minutes':%d}", who->name,
                                     select_screens(who).word, minutes),
                                 "locks");

    EACH_PLACE (screen, screens) {
        venue.places[screen].lock = (struct lock){who, bar.now, until};
    }
    history_count(EVENT_LOCK, screens != 0);
}

static void lock(const struct account *who)
{
    lock_for(who, 1 + roll(2));
}

static void unlock(const struct account *who)
{
    unsigned screens = places_in(ASK("%s DELETE /locks/* {'reason':'over'}", who->name), "locks");

    EACH_PLACE (screen, screens) {
        venue.places[screen].lock.until = 0;
    }
    history_count(EVENT_UNLOCK, screens != 0);
}

/* A run that is about to start, or may have been delayed; NULL: none. */
static struct run *pick_run(void)
{
    EACH_RUN (run) {
        if (run_due(run) + 2 * MINUTE > bar.now && chance(run_due(run) > bar.now ? 700 : 150)) {
            return run;
        }
    }
    return NULL;
}

/* Restoring takes back a skip, or else the delay, but not the wait for a lock. */
static void change_turn(struct run *run, int place, enum history_event action, int minutes)
{
    struct turn *turn = &run->turns[place];

    if (action == EVENT_DELAY) {
        turn->has_met_lock = false;
        turn->at = run_due(run) + (yk_time)minutes * MINUTE;
    } else if (action == EVENT_RESTORE && !turn->is_skipped && !turn->has_met_lock) {
        turn->at = bar.now > run_due(run) ? bar.now : run_due(run);
    }
    turn->is_skipped = action == EVENT_SKIP;
    turn->has_come = false;
    turn->deferred_at = turn->is_skipped || turn->at > run_due(run) ? bar.now : YK_TIME_NEVER;
    history_trace("  for %s", id_of(place));
}

struct request {
    const char *verb, *more;
    enum history_event action;
    int minutes;
};

static const struct request skip = {"skip", "", EVENT_SKIP, 0};

static void defer_run(const struct account *who, struct run *run, struct selection chosen,
                      struct request request)
{
    unsigned places = places_in(
        ASK("%s POST /schedules/%s/%s {'due_local':'" DUE_FORMAT "','screens':['%s']%s}", who->name,
            run->schedule->name, request.verb, run->minute, chosen.word, request.more),
        "results");

    /* Nobody has asked to defer another screen, so its turn stays. */
    EACH_PLACE (place, places & (chosen.screens | TUNERS)) {
        change_turn(run, place, request.action, request.minutes);
    }
    run->deferred |= request.action != EVENT_RESTORE ? chosen.screens : 0;
    EACH_PLACE (screen, (places & TUNERS) != 0 ? chosen.screens & ~places : 0) {
        struct turn *turn = &run->turns[screen];

        if (request.action == EVENT_DELAY) {
            turn->holds_until = run_due(run) + (yk_time)request.minutes * MINUTE;
        }
        /* The answer omits a screen that the schedule's owner has lost for the moment. */
        turn->is_lost |= run->schedule->owner == &accounts[MARC] && venue.is_marc_limited &&
                         is_in(DECK, screen) &&
                         (request.action != EVENT_RESTORE || turn->deferred_at != YK_TIME_NEVER);
    }
    history_count(request.action, places != 0);
}

static void defer(const struct account *who)
{
    const struct request requests[] = {{"delay", ",'minutes':1", EVENT_DELAY, 1},
                                       {"delay", ",'minutes':2", EVENT_DELAY, 2},
                                       skip,
                                       {"restore", "", EVENT_RESTORE, 0},
                                       {"restore", "", EVENT_RESTORE, 0}};
    struct request request = requests[roll(sizeof requests / sizeof *requests)];
    struct selection chosen = select_screens(who);
    struct run *run = pick_run();

    if (run != NULL) {
        defer_run(who, run, chosen, request);
    }
}

/* A screen skips a run while it shows the run's tuner. It may then switch to another source. */
static void skip_while_watching(const struct account *who)
{
    int screen = venue_pick(who->screens & ~WALL);
    struct selection chosen = {id_of(screen), ONLY(screen)};
    struct run *run = pick_run();

    if (run == NULL || (run->schedule->places & TUNERS) == 0) {
        return;
    }
    switch_to(who, chosen, venue_pick(run->schedule->places & TUNERS));
    defer_run(who, run, chosen, skip);
    if (chance(600)) {
        switch_to(who, chosen, PC);
    }
}

static void look(const struct account *who)
{
    clients_call("%s GET /%s", who->name, ONE_OF("state", "log", "week", "schedules", "upcoming"));
}

static void limit_marc(bool is_limited)
{
    MUST("root PUT /accounts/marc {'rooms':%s}", is_limited ? "['Lounge']" : "null");
    venue.marc_limited_until = is_limited              ? YK_TIME_NEVER
                               : venue.is_marc_limited ? bar.now
                                                       : venue.marc_limited_until;
    venue.is_marc_limited = is_limited;
    history_count(EVENT_OWNER_LIMITED, is_limited);
}

void staff_act(void)
{
    static void (*const actions[])(const struct account *who) = {
        switch_screens, switch_screens, switch_screens, set_volume,
        tune,           tune,           run_preset,     undo,
        lock,           unlock,         defer,          defer,
        defer,          defer,          look,           skip_while_watching};
    const struct account *who = &accounts[roll(ACCOUNTS)];

    if (chance(50)) {
        limit_marc(chance(250));
    } else {
        actions[roll(sizeof actions / sizeof *actions)](who);
    }
}

void staff_begin_party(void)
{
    lock_for(&accounts[roll(ACCOUNTS)], 1);
}

void staff_act_at_party(void)
{
    static void (*const actions[])(const struct account *who) = {switch_screens, set_volume, unlock,
                                                                 look};

    actions[roll(sizeof actions / sizeof *actions)](&accounts[roll(ACCOUNTS)]);
}

void staff_tidy_up(void)
{
    unlock(&accounts[ROOT]);
    limit_marc(false);
    switch_to(&accounts[ROOT], (struct selection){"*", SCREENS}, PC);
}

#include "night.h"

#include "clients.h"
#include "control/core/calls/presentations.h"
#include "control/core/model/holds.h"
#include "control/core/schedules/calendar.h"
#include "core/wire/times.h"
#include "night_laws.h"
#include "timetable.h"

#define ROUNDS 8
#define LAPTOP MENU
#define LOCK_MINUTES 30
#define SETTLED (2 * YK_SECOND)
#define SILENT (YK_PEER_TIMEOUT + YK_SECOND)
#define EPOCH_MINUTE (1800000000 / 60)

static yk_time due, taken_over_at;

static int pick_source(void)
{
    return SAT + roll(LAPTOP - SAT);
}

/* Skips the traffic until shortly before that time, as if the whole site had been suspended. */
static void leap_to(yk_time time)
{
    bar_pass(YK_SECOND);
    if (bar.now + SILENT < time) {
        bar.now = time - SILENT;
    }
    bar_pass(time - bar.now);
}

static void start_server(void)
{
    history_trace("the server starts");
    bar_control(true);
    bar_pass(night.off != 0 ? CATCH_UP_WAIT : YK_LISTEN_TIME + SETTLED);
}

/* ---- what comes between; each may do nothing if it does not fit */

/* Mostly one that the run waits for. */
static int pick_screen(void)
{
    return venue_pick(night_laws_waiting() != 0 && chance(700) ? night_laws_waiting() : SCREENS);
}

static void switch_screen(void)
{
    int screen = night.has_follower && chance(500) ? venue_pick(LOUNGE) : pick_screen();
    int source = pick_source();

    ASK("marc POST /switch {'screens':['%s'],'source':'%s'}", id_of(screen), id_of(source));
    if (!is_in(night.held, screen)) {
        night_laws_switched(screen, source, true);
    }
}

static void set_volume(void)
{
    int screen = pick_screen(), volume = 60 + roll(40);

    ASK("marc POST /switch {'screens':['%s'],'set':{'volume':%d}}", id_of(screen), volume);
    if (!is_in(night.held, screen)) {
        night_laws_volume_set(screen, volume);
    }
}

static void begin_talk(void)
{
    const struct yk_laptop_report report = {.kind = YK_LAPTOP_CONNECTED,
                                            .source = yk_id_from(id_of(LAPTOP))};
    int screen = pick_screen();

    if (yk_laptop_find(bar.control, &report.source) == nullptr) {
        bar_step((struct yk_control_input){.kind = YK_CONTROL_LAPTOP_REPORT,
                                           .as.laptop_report = &report});
    }

    const json_t *talk = MUST("marc POST /sources/%s/presentation {}", id_of(LAPTOP));

    /* It needs no batches. */
    yk_presentation_find(bar.control, yk_integer_of(talk, "presentation"))->ends_at = YK_TIME_NEVER;
    MUST("marc POST /switch {'screens':['%s'],'source':'%s'}", id_of(screen), id_of(LAPTOP));
    history_count(EVENT_TALK_IN_WAIT, is_in(night_laws_waiting(), screen));
    bar_pass(SETTLED);
}

static void end_talk(void)
{
    if (chance(200)) {
        start_server();
    } else {
        MUST("marc DELETE /sources/%s/presentation", id_of(LAPTOP));
    }
}

static void start_takeover(void)
{
    char lines[1024] = "";

    night.named = chance(400) ? SCREENS : (unsigned)roll(SCREENS) + 1;
    night.takeover_source = pick_source();
    EACH_PLACE (screen, night.named) {
        yk_append(lines, sizeof lines, ",", "{'screen':'%s','source':'%s','set':{'volume':%d}}",
                  id_of(screen), id_of(night.takeover_source), TAKEOVER_VOLUME);
    }
    MUST("root PUT /salvos/drill {'takeover':true,'lines':[%s]}", lines);
    taken_over_at = bar.now;
    MUST("%s POST /salvos/drill/run {}", ONE_OF("boss", "marc@line"));
    night.held = night.named;
    night.held |= night.has_follower && is_in(night.named, LEADER) ? ONLY(FOLLOWER) : 0;
    night_laws_taken_over();
    history_count(EVENT_TAKEOVER_IN_WAIT, (night_laws_waiting() & night.held) != 0);
}

static void end_takeover(void)
{
    MUST("%s POST /salvos/drill/run {'end':true}", ONE_OF("boss", "marc"));
    night.held = 0;
    night_laws_unlocked();
    bar_pass(YK_LISTEN_TIME + (night.off != 0 ? SILENT : 0));
}

static void toggle_takeover(void)
{
    if (night.held != 0) {
        end_takeover();
    } else {
        start_takeover();
    }
}

static void resist_takeover(void)
{
    if (night.held != 0) {
        MUST("marc@line POST /salvos/drill/run {}");
        ASK("root DELETE /locks/%s {'reason':'class'}", id_of(venue_pick(night.held)));
        ASK("root POST /undo {'request':%lld}",
            yk_integer_of(yk_hold_any(bar.control), "takeover"));
    }
}

/* A takeover may come between, and the talk ends in it or after it. */
static void talk(void)
{
    if (night.held != 0) {
        return;
    }
    begin_talk();
    if (chance(300)) {
        start_takeover();
        bar_pass(SETTLED);
        night_laws_check_held();
    }
    if (night.held != 0 && chance(500)) {
        end_takeover();
    }
    end_talk();
}

static void replace(int place)
{
    const struct yk_id old = yk_id_from(id_of(place));
    bool is_screen = is_in(SCREENS, place);

    venue_unpack(place);
    bar_pass(SILENT);
    MUST("root PUT /%s/%s {'replaces':'%s'}", is_screen ? "screens" : "sources", id_of(place),
         old.text);
    venue.places[place].installed_at = bar.now;
    night.off &= ~ONLY(place);
    night_laws_replaced(place);
    history_count(EVENT_REPLACED_IN_TAKEOVER, is_in(night.held, place));
    history_count(EVENT_REPLACED_IN_WAIT, is_in(night_laws_waiting(), place));
}

static void replace_screen(void)
{
    int screen = pick_screen();

    if (!night_laws_waits_again(screen)) { /* docs/simulator.md has that limit */
        replace(screen);
    }
}

static void replace_source(void)
{
    replace(pick_source());
}

static void grow_wall(void)
{
    if ((night_laws_waiting() & WALL) != 0 && !is_in(night_laws_waiting(), DECK_1) &&
        venue.places[DECK_1].installed_at > due) {
        return; /* the same limit, in the other order */
    }
    history_count(EVENT_WALL_GROWN_IN_WAIT, (night_laws_waiting() & night.wall) == WALL);
    MUST("root PUT /walls/Deckwall {'layout':'1x3','screens':['%s','%s','%s']}", id_of(DECK_1),
         id_of(DECK_LEFT), id_of(DECK_RIGHT));
    night.wall = DECK;
    night.preset |= DECK;
    night_laws_wall_grown();
}

static void skip(void)
{
    if (night_laws_skipped()) {
        MUST("marc POST /schedules/night/skip {}");
    }
}

/* While a leader is off, its follower has nothing to follow. */
static void cut_power(void)
{
    int screen = venue_pick(SCREENS & ~(night.has_follower ? ONLY(LEADER) : 0));

    history_trace("%s goes offline", id_of(screen));
    bar_power(id_of(screen), false);
    night.off |= ONLY(screen);
}

/* Meanwhile, somebody may switch the leader without it. */
static void restart_server(void)
{
    int source = pick_source();

    bar_control(false);
    if (night.has_follower && source != venue_read(LEADER, SOURCE)) {
        history_trace("yoke pair %s %s", id_of(LEADER), id_of(source));
        bar_pair(id_of(LEADER), id_of(source));
        bar_pass(YK_SECOND);
        night_laws_switched(LEADER, source, false);
        history_count(EVENT_LEADER_SWITCHED_IN_OUTAGE, true);
        history_count(EVENT_TAKEOVER_BYPASSED, is_in(night.held, LEADER));
    }
    start_server();
}

static void delete_owner(void)
{
    const json_t *owner = ASK("root GET /accounts/inst");

    if (!clients_is_accepted(owner)) {
        return;
    }

    bool is_admin = yk_text_is(yk_text_of(owner, "role"), "admin");

    if (is_admin || bar.now < due) {
        MUST("%s DELETE /accounts/inst", is_admin ? ONE_OF("root", "boss", "inst") : "boss");
        history_count(is_admin ? EVENT_ADMIN_DELETED : EVENT_OPERATOR_DELETED, true);
    }
    if (!is_admin && bar.now < due) {
        night_laws_stopped();
    }
}

static void maybe(unsigned per_mille, void (*action)(void))
{
    if (chance(per_mille)) {
        action();
        bar_pass(SETTLED);
        night_laws_check_held();
    }
}

/* ---- a round */

static void save_preset(void)
{
    char lines[1024] = "";

    EACH_PLACE (screen, night.preset & ~ONLY(DECK_RIGHT)) {
        yk_append(lines, sizeof lines, ",", "{'screen':'%s','source':'%s','set':{'volume':%d}}",
                  screen == DECK_LEFT ? "Deckwall" : id_of(screen), id_of(night.source),
                  night.volume);
    }
    MUST("root PUT /salvos/night {'lines':[%s]}", lines);
}

static void set_up(void)
{
    night = (struct night){
        .wall = WALL, .has_follower = chance(500), .source = pick_source(), .volume = 1 + roll(9)};
    night.preset = SCREENS & ~(night.has_follower ? ONLY(FOLLOWER) : 0);
    night.preset &= chance(500) ? ~ONLY(DECK_1) : SCREENS;
    due = (bar.now / MINUTE + 3) * MINUTE;
    venue_save_rooms();
    save_preset();
    MUST(night.has_follower ? "root PUT /screens/%s {'follows':'%s'}"
                            : "root PUT /screens/%s {'follows':null}",
         id_of(FOLLOWER), id_of(LEADER));
    MUST("root POST /switch {'screens':['*'],'source':'%s','set':{'volume':50}}",
         id_of(pick_source()));
    MUST("root PUT /accounts/inst {'role':'%s'}", chance(800) ? "admin" : "operator");

    const char *time = YK_LOCAL_TEXT(EPOCH_MINUTE + (yk_local_time)(due / MINUTE));

    MUST("inst PUT /schedules/night {'salvo':'night','date':'%.10s','times':['%s']}", time,
         time + strlen("2027-01-15 "));
    bar_pass(SETTLED);
    night_laws_begin();
    EACH_PLACE (screen, chance(100) ? SCREENS : (unsigned)roll(SCREENS + 1)) {
        MUST("marc PUT /locks {'screens':['%s'],'minutes':%d}", id_of(screen), LOCK_MINUTES);
        night.locked |= ONLY(screen);
    }
}

/* The locks expire, or are removed at once, or one by one. */
static void unlock(void)
{
    bool has_talk = chance(250);

    if (has_talk) {
        begin_talk();
    }
    if (chance(300)) {
        leap_to(due + LOCK_MINUTES * MINUTE);
    } else if (!has_talk && chance(500)) {
        while (night.locked != 0) {
            int screen = venue_pick(night.locked);

            MUST("marc DELETE /locks/%s", id_of(screen));
            night.locked &= ~ONLY(screen);
            night_laws_unlocked();
            bar_pass(SETTLED + (night.off != 0 ? YK_SECOND : 0));
        }
    } else if (night.locked != 0) {
        MUST("marc DELETE /locks/*");
    }
    bar_pass(SETTLED);
    if (has_talk) {
        end_talk();
        bar_pass(SILENT + SETTLED);
    }
    night.locked = 0;
    night_laws_unlocked();
    bar_pass(YK_LISTEN_TIME);
}

/* One that has started before the run ends in time for it. */
static void let_takeover_expire(void)
{
    leap_to(due + LOCK_MINUTES * MINUTE);
    bar_pass(SILENT);
    night.locked = 0;
    night_laws_unlocked();
    leap_to(taken_over_at + 12 * YK_HOUR - SETTLED);
    night_laws_check_held();
    bar_pass(SILENT + 2 * SETTLED);
    night.held = 0;
    night_laws_unlocked();
    history_count(EVENT_TAKEOVER_EXPIRED, true);
}

static void bring_back(int screen)
{
    if (chance(250) &&
        !(night.has_follower && screen == FOLLOWER)) { /* that may catch up instead */
        history_trace("yoke pair %s", id_of(screen));
        bar_pair(id_of(screen), id_of(LAPTOP));
        night_laws_displaced(screen);
        history_count(EVENT_WAITING_SWITCH_DISPLACED, true);
    }
    night.off &= ~ONLY(screen); /* no run is left to wait for it */
    leap_to(bar.now + (yk_time)(25 + roll(72)) * YK_HOUR);
    maybe(400, start_server);
    history_trace("%s returns", id_of(screen));
    history_count(EVENT_SCREEN_OFF_FOR_DAYS, true);
    bar_power(id_of(screen), true);
    bar_pass(SILENT); /* after a day, an agent listens first */
}

static void play_round(void)
{
    static void (*const in_the_wait[])(void) = {
        switch_screen,  switch_screen,   set_volume,      talk,           talk,
        replace_screen, replace_screen,  replace_source,  grow_wall,      restart_server,
        delete_owner,   toggle_takeover, toggle_takeover, resist_takeover};

    set_up();
    maybe(100, skip);
    maybe(150, grow_wall);
    maybe(200, delete_owner);
    maybe(250, start_takeover);
    leap_to(due - (chance(500) ? YK_SECOND : 2 * SILENT) - SETTLED);
    maybe(350, cut_power);
    bar_pass(due - bar.now + (night.off != 0 ? SILENT : SETTLED));
    night_laws_due();
    night_laws_check_held();
    history_count(EVENT_RUN_MEETS_TAKEOVER, (night_laws_waiting() & night.held) != 0);
    maybe(80, skip);
    for (int i = roll(5); i > 0; i--) {
        maybe(1000, in_the_wait[roll(sizeof in_the_wait / sizeof *in_the_wait)]);
    }
    if (night.held != 0 && taken_over_at < due && chance(300)) {
        let_takeover_expire();
    } else if (night.held != 0) {
        end_takeover();
    }
    unlock();
    if (night.off != 0) {
        bring_back(venue_next(night.off, 0));
    }
    night_laws_check_screens();
    night_laws_check_run(json_object_get(MUST("root GET /schedules/night"), "last"));
}

void night_run(void)
{
    bar.on_turn = nullptr;
    bar.on_post = nullptr;
    bar.disk_time = 10 * YK_MS;
    for (size_t i = 0; i < SCHEDULES; i++) {
        MUST("root DELETE /schedules/%s", timetable.schedules[i].name);
        MUST("root DELETE /salvos/%s", timetable.schedules[i].name);
    }
    MUST("root PUT /accounts/boss {'role':'admin'}");
    start_server(); /* without event streams */
    for (int i = 0; i < ROUNDS; i++) {
        play_round();
        MUST("root DELETE /schedules/night");
    }
}

#include "night_laws.h"

struct night night;

/* The sets are of screens. */
static struct {
    int values[BAR_SCREENS][ASPECTS];
    unsigned chosen[ASPECTS]; /* by a person, since the run's time */
    unsigned displaced, waiting, waiting_again, skipped;
    unsigned moved, bypassed;         /* by the takeover; past it */
    unsigned counted, done, left_out; /* in the run's result */
    bool is_due, is_stopped, is_follower_behind;
} wanted;

void night_laws_begin(void)
{
    memset(&wanted, 0, sizeof wanted);
    EACH_PLACE (screen, SCREENS) {
        for (enum aspect aspect = SOURCE; aspect <= VOLUME; aspect++) {
            wanted.values[screen][aspect] = venue_read(screen, aspect);
        }
    }
}

/* For the rest of this file, a takeover is only a lock. */
static unsigned locked(void)
{
    return night.locked | night.held;
}

/* Returns false if a lock holds the follower. */
static bool follow(bool passes_lock)
{
    wanted.is_follower_behind = is_in(passes_lock ? night.held : locked(), FOLLOWER);
    if (!wanted.is_follower_behind) {
        wanted.values[FOLLOWER][SOURCE] = wanted.values[LEADER][SOURCE];
    }
    return !wanted.is_follower_behind;
}

static bool leads(int screen)
{
    return night.has_follower && screen == LEADER;
}

void night_laws_switched(int screen, int source, bool passes_lock)
{
    int *values = wanted.values[screen];

    wanted.bypassed |= ONLY(screen) & night.held;
    /* The same again is no choice. */
    if (values[SOURCE] != source || values[TILE] != NOTHING || is_in(night.held, screen)) {
        wanted.chosen[SOURCE] |= wanted.is_due ? ONLY(screen) : 0;
        wanted.is_follower_behind &= screen != FOLLOWER;
    }
    values[SOURCE] = source;
    values[TILE] = NOTHING;
    if (leads(screen)) {
        follow(passes_lock);
    }
}

void night_laws_volume_set(int screen, int volume)
{
    wanted.values[screen][VOLUME] = volume;
    wanted.chosen[VOLUME] |= wanted.is_due ? ONLY(screen) : 0;
}

void night_laws_displaced(int screen)
{
    wanted.values[screen][SOURCE] = venue_read(screen, SOURCE);
    wanted.values[screen][TILE] = venue_read(screen, TILE);
    wanted.displaced |= ONLY(screen);
}

/* The leader is paired anew, and a replacement passes locks. */
void night_laws_replaced(int place)
{
    if (is_in(night.held & wanted.moved & ~wanted.bypassed, LEADER)) {
        return; /* the takeover's end undoes that pairing */
    }
    if (night.has_follower && (place == LEADER || (place == wanted.values[LEADER][SOURCE] &&
                                                   place != wanted.values[FOLLOWER][SOURCE]))) {
        follow(true);
    }
}

void night_laws_wall_grown(void)
{
    if ((wanted.waiting & night.wall) != 0) {
        wanted.waiting_again |= night.wall & wanted.counted & ~wanted.waiting;
        wanted.waiting |= night.wall;
    }
    wanted.skipped |= (wanted.skipped & night.wall) != 0 ? night.wall : 0;
}

bool night_laws_skipped(void)
{
    unsigned screens = wanted.is_due ? wanted.waiting : night.preset;

    wanted.skipped |= screens;
    wanted.waiting = 0;
    return screens != 0;
}

void night_laws_stopped(void)
{
    wanted.is_stopped = true;
}

unsigned night_laws_waiting(void)
{
    return wanted.waiting;
}

bool night_laws_waits_again(int screen)
{
    return is_in(wanted.waiting_again, screen);
}

void night_laws_taken_over(void)
{
    wanted.moved = wanted.bypassed = 0;
    EACH_PLACE (screen, night.held) {
        const int *values = wanted.values[screen];

        if (values[SOURCE] != night.takeover_source || values[TILE] != NOTHING) {
            wanted.moved |= ONLY(screen);
        }
    }
}

/* ---- the run */

static unsigned unit_of(int screen)
{
    return is_in(night.wall, screen) ? night.wall : ONLY(screen);
}

static void count(int screen, bool is_done)
{
    wanted.counted |= ONLY(screen);
    wanted.done &= ~ONLY(screen);
    wanted.done |= is_done ? ONLY(screen) & ~night.off : 0;
}

static void run_on(int screen)
{
    int *values = wanted.values[screen];
    bool waits = (unit_of(screen) & locked()) != 0;
    bool gets_source = !waits && (unit_of(screen) & wanted.chosen[SOURCE]) == 0;
    bool gets_volume = !is_in(locked() | wanted.chosen[VOLUME], screen);

    wanted.waiting = (wanted.waiting & ~ONLY(screen)) | (waits ? ONLY(screen) : 0);
    if (gets_source) {
        values[SOURCE] = night.source;
        values[TILE] =
            is_in(night.wall, screen) ? __builtin_popcount(night.wall % ONLY(screen + 1)) : NOTHING;
    }
    if (gets_volume) {
        values[VOLUME] = night.volume;
    }
    count(screen, gets_source && gets_volume);
    if (gets_source && leads(screen)) {
        count(FOLLOWER, follow(false));
    }
}

void night_laws_due(void)
{
    wanted.is_due = true;
    if (wanted.is_stopped) {
        return;
    }
    wanted.counted = wanted.left_out = wanted.skipped;
    EACH_PLACE (screen, night.preset & ~wanted.skipped) {
        run_on(screen);
    }
}

void night_laws_unlocked(void)
{
    if (wanted.is_follower_behind) {
        history_count(EVENT_FOLLOWER_CAUGHT_UP, follow(false));
    }
    EACH_PLACE (screen, wanted.waiting) {
        if ((unit_of(screen) & locked()) == 0) {
            run_on(screen);
        }
    }
}

/* ---- the laws */

void night_laws_check_screens(void)
{
    EACH_PLACE (screen, SCREENS) {
        const int *values = wanted.values[screen];
        const char *source = bar.nodes[screen].disk.pairing.producer.text;

        for (enum aspect aspect = SOURCE; aspect <= VOLUME; aspect++) {
            if (venue_read(screen, aspect) != values[aspect]) {
                history_fail("a-screen-gets-what-was-last-asked", "%s has %s %d instead of %d",
                             id_of(screen), venue_aspect_name(aspect), venue_read(screen, aspect),
                             values[aspect]);
            }
        }
        if (!is_in(wanted.displaced, screen) && !yk_text_is(source, id_of(values[SOURCE]))) {
            history_fail("a-screen-gets-what-was-last-asked", "%s shows %s, which was replaced",
                         id_of(screen), source);
        }
    }
}

void night_laws_check_held(void)
{
    EACH_PLACE (screen, night.held & ~night.off) {
        const int *values = wanted.values[screen];
        const int held[] = {
            [SOURCE] = is_in(wanted.bypassed, screen) ? values[SOURCE] : night.takeover_source,
            [TILE] = NOTHING,
            [VOLUME] = is_in(night.named, screen) ? TAKEOVER_VOLUME : values[VOLUME]};

        for (enum aspect aspect = SOURCE; aspect <= VOLUME; aspect++) {
            if (venue_read(screen, aspect) != held[aspect]) {
                history_fail("a-takeover-is-only-a-lock", "held %s has %s %d instead of %d",
                             id_of(screen), venue_aspect_name(aspect), venue_read(screen, aspect),
                             held[aspect]);
            }
        }
    }
}

static bool is_right_result(const char *result)
{
    if (wanted.is_stopped) {
        return yk_text_is(result, "failed");
    }
    if (wanted.left_out == wanted.counted) {
        return yk_text_is(result, "skipped");
    }
    if (wanted.done == 0) {
        return !yk_text_is(result, "ok") && !yk_text_is(result, "running");
    }
    return yk_text_is(result, (wanted.done | wanted.left_out) == wanted.counted ? "ok" : "partial");
}

void night_laws_check_run(const json_t *last)
{
    const json_t *count = json_object_get(last, "count");
    const char *result = yk_text_of(last, "result");
    int done = __builtin_popcount(wanted.done), total = __builtin_popcount(wanted.counted);

    if (!is_right_result(result) || yk_integer_of(count, "done") != done ||
        yk_integer_of(count, "total") != total) {
        history_fail("a-result-agrees-with-its-screens",
                     "a run that has reached %d of %d screens is \"%s: %s\"", done, total, result,
                     yk_text_of(last, "text"));
    }
}

#include "drivers/igmp/failover.h"
#include "lib/suite.h"

#define STEP (100 * YK_MS)
#define CAUSE_DELAY (2 * YK_SECOND)

enum health {
    DEAD,
    GOOD,
    SCRAMBLED, /* datagrams, and the player finds out why there is no picture */
    FROZEN,    /* datagrams, but no picture and no cause */
    NO_KEYS,   /* video without keyframes */
    SLIDES     /* a picture, but datagrams only now and then */
};

/* Two streams and a player that obeys the state machine. */
static struct world {
    struct yk_failover failover;
    yk_time now, ordered_at, picture_at;
    enum health source, fallback;
    yk_time source_keys, fallback_keys; /* apart; 0: every frame is one */
    bool knows_keys;                    /* the player has measured that */
    bool has_fallback, is_off_hours;
    unsigned trials, returns, fallbacks;
} world;

static void start(enum health source, enum health fallback)
{
    world = (struct world){
        .now = YK_SECOND, .source = source, .fallback = fallback, .has_fallback = true};
    world.ordered_at = world.now;
    yk_failover_reset(&world.failover, world.now);
}

static bool arrives(enum health health)
{
    return health == SLIDES ? world.now % (10 * YK_SECOND) < 2 * YK_SECOND : health != DEAD;
}

static void note_change(enum yk_failover_phase before)
{
    enum yk_failover_phase phase = world.failover.phase;

    if ((phase == YK_FAILOVER_FALLBACK) != (before == YK_FAILOVER_FALLBACK)) {
        world.ordered_at = world.now;
        world.picture_at = 0;
    }
    world.fallbacks += before == YK_FAILOVER_SOURCE && phase == YK_FAILOVER_FALLBACK;
    world.trials += before != YK_FAILOVER_TRIAL && phase == YK_FAILOVER_TRIAL;
    world.returns += before == YK_FAILOVER_TRIAL && phase == YK_FAILOVER_SOURCE;
}

static enum yk_reception reception_of(enum health health, yk_time age)
{
    if (health == DEAD) {
        return YK_RECEPTION_SILENT;
    }
    if (health == SCRAMBLED && age >= CAUSE_DELAY) {
        return YK_RECEPTION_UNPLAYABLE;
    }
    return health != FROZEN && world.picture_at != world.now ? YK_RECEPTION_STARTING
                                                             : YK_RECEPTION_RUNNING;
}

static void step(void)
{
    enum yk_failover_phase before = world.failover.phase;
    bool has_source = before != YK_FAILOVER_FALLBACK;
    enum health played = has_source ? world.source : world.fallback;
    yk_time keys = has_source ? world.source_keys : world.fallback_keys, age;

    world.now += STEP;
    age = world.now - world.ordered_at;
    if ((played == GOOD || played == SLIDES) &&
        (keys == 0 || world.now % keys == 0 || world.picture_at == world.now - STEP)) {
        world.picture_at = world.now;
    }
    yk_failover_step(
        &world.failover,
        &(struct yk_failover_input){
            .has_fallback = world.has_fallback,
            .source_arrives = arrives(world.source),
            .fallback_arrives = world.failover.wants_fallback && arrives(world.fallback),
            .is_off_hours = world.is_off_hours,
            .picture_at = world.picture_at,
            .key_interval = world.knows_keys && world.picture_at != 0 ? keys : 0,
            .reception = reception_of(played, age)},
        world.now);
    note_change(before);
    if (world.failover.phase == YK_FAILOVER_SOURCE ? world.failover.is_showing
                                                   : !world.failover.wants_fallback) {
        ck_abort_msg("the results contradict the phase");
    }
}

static void run(unsigned seconds)
{
    for (yk_time end = world.now + seconds * YK_SECOND; world.now < end;) {
        step();
    }
}

/* Returns the milliseconds until that phase. */
static unsigned until(enum yk_failover_phase phase)
{
    yk_time begin = world.now;

    while (world.failover.phase != phase) {
        ck_assert_uint_lt(world.now - begin, 600 * YK_SECOND);
        step();
    }
    return (unsigned)((world.now - begin) / YK_MS);
}

static void change_source(enum health health)
{
    enum yk_failover_phase before = world.failover.phase;

    world.source = health;
    yk_failover_source_changed(&world.failover, world.now);
    note_change(before);
}

START_TEST(the_fallback_comes_after_five_seconds_and_goes_after_five)
{
    start(GOOD, GOOD);
    run(5);
    ck_assert(!world.failover.wants_fallback && world.failover.is_available);
    world.source = DEAD;
    ck_assert_uint_eq(until(YK_FAILOVER_FALLBACK), 5000);
    ck_assert(world.failover.is_showing && !world.failover.has_failed);
    run(300);
    ck_assert_uint_eq(world.trials, 0);
    world.source = GOOD;
    ck_assert_uint_eq(until(YK_FAILOVER_TRIAL), 5100);
    ck_assert(world.failover.is_showing);
    ck_assert_uint_eq(until(YK_FAILOVER_SOURCE), 100);
    ck_assert(!world.failover.wants_fallback);
}
END_TEST

START_TEST(the_fallback_replaces_the_black_outside_the_hours)
{
    start(GOOD, GOOD);
    run(10);
    world.is_off_hours = true;
    ck_assert_uint_le(until(YK_FAILOVER_FALLBACK), 200);
    run(600);
    ck_assert(world.failover.is_planned && world.trials == 0 && world.failover.return_wait != 0);
    world.is_off_hours = false;
    ck_assert_uint_le(until(YK_FAILOVER_TRIAL), 200);
    ck_assert(world.failover.is_planned);
    until(YK_FAILOVER_SOURCE);
    ck_assert(!world.failover.is_planned && !world.failover.has_failed);
}
END_TEST

START_TEST(a_failure_outside_the_hours_is_still_one)
{
    start(GOOD, DEAD);
    world.is_off_hours = true;
    run(60);
    ck_assert(world.failover.has_failed && world.fallbacks == 0);
    world.fallback = GOOD;
    until(YK_FAILOVER_FALLBACK);
    world.is_off_hours = false;
    world.source = DEAD;
    run(6);
    ck_assert(world.failover.is_showing && !world.failover.is_planned);
    world.is_off_hours = true;
    run(1);
    change_source(DEAD);
    ck_assert(!world.failover.is_planned);
}
END_TEST

START_TEST(a_short_outage_changes_nothing)
{
    start(GOOD, GOOD);
    for (int i = 0; i < 10; i++) {
        world.source = DEAD;
        run(4);
        world.source = GOOD;
        run(1);
    }
    ck_assert_uint_eq(world.fallbacks, 0);
}
END_TEST

START_TEST(a_restart_of_the_player_does_not_count_as_five_seconds)
{
    start(GOOD, GOOD);
    run(60);
    world.source = FROZEN;
    world.picture_at = 0;
    ck_assert_uint_eq(until(YK_FAILOVER_FALLBACK), 5000);
}
END_TEST

static void expect_fewer_trials(enum health source)
{
    static const unsigned waits[] = {5, 10, 20, 40, 80, 120, 120};
    static const unsigned frozen[] = {5, 10, 20, 20, 20, 20, 20};

    start(source, GOOD);
    ck_assert_uint_eq(until(YK_FAILOVER_FALLBACK), 5000);
    for (size_t i = 0; i < sizeof waits / sizeof *waits; i++) {
        ck_assert_uint_eq(until(YK_FAILOVER_TRIAL) / 1000, waits[i]);
        ck_assert_uint_eq(until(YK_FAILOVER_FALLBACK) / 1000, source == SCRAMBLED ? 2 : frozen[i]);
        ck_assert(world.failover.is_showing);
    }
    world.source = GOOD;
    ck_assert_uint_le(until(YK_FAILOVER_SOURCE), 121000);
}

START_TEST(a_source_without_a_picture_is_tried_less_and_less_often)
{
    expect_fewer_trials(SCRAMBLED);
    expect_fewer_trials(FROZEN);
}
END_TEST

START_TEST(a_source_that_keeps_failing_does_not_make_the_screen_flap)
{
    start(GOOD, GOOD);
    for (int i = 0; i < 40; i++) {
        world.source = DEAD;
        run(7);
        world.source = GOOD;
        run(8);
    }
    ck_assert_uint_le(world.returns, 600 / 120 + 1);
    until(YK_FAILOVER_SOURCE);
    world.source_keys = STEP;
    world.knows_keys = true;
    run(61);
    world.source = DEAD;
    run(10);
    world.source = GOOD;
    ck_assert_uint_eq(until(YK_FAILOVER_SOURCE) / 1000, 5);
}
END_TEST

START_TEST(a_source_with_rare_keyframes_is_not_hidden_at_boot_or_after_a_switch)
{
    for (unsigned seconds = 2; seconds <= 30; seconds += 4) {
        start(GOOD, GOOD);
        world.source_keys = seconds * YK_SECOND;
        run(seconds);
        ck_assert_uint_eq(world.picture_at, world.now);
        world.picture_at = 0;
        change_source(GOOD);
        run(seconds);
        ck_assert_uint_eq(world.picture_at, world.now);
        ck_assert(world.fallbacks == 0 && world.failover.is_available);
    }
}
END_TEST

START_TEST(a_source_with_rare_keyframes_returns_with_its_first_one)
{
    static const unsigned intervals[] = {10, 30, 100};

    for (size_t i = 0; i < sizeof intervals / sizeof *intervals; i++) {
        start(GOOD, GOOD);
        run(1);
        world.source_keys = intervals[i] * YK_SECOND;
        world.knows_keys = i > 0;
        run(9);
        world.source = DEAD;
        run(10);
        world.source = GOOD;
        ck_assert_uint_eq(until(YK_FAILOVER_TRIAL), 100);
        until(YK_FAILOVER_SOURCE);
        ck_assert_uint_eq(world.now, (i == 0 ? 30 : intervals[i]) * YK_SECOND);
        ck_assert_uint_eq(world.trials, 1);
        world.source = DEAD; /* a relapse is still treated with caution */
        run(10);
        world.source = GOOD;
        ck_assert_uint_eq(until(YK_FAILOVER_TRIAL), 5100);
    }
}
END_TEST

START_TEST(a_source_that_starts_late_is_tried_at_once)
{
    start(DEAD, GOOD);
    run(20);
    world.source = GOOD;
    ck_assert_uint_eq(until(YK_FAILOVER_TRIAL), 100);
}
END_TEST

START_TEST(video_without_keyframes_ends_in_the_fallback)
{
    start(NO_KEYS, GOOD);
    ck_assert_uint_eq(until(YK_FAILOVER_FALLBACK), 35000);
    ck_assert_uint_eq(until(YK_FAILOVER_TRIAL) / 1000, 60);
    ck_assert_uint_eq(until(YK_FAILOVER_FALLBACK), 35000);
    ck_assert_uint_eq(until(YK_FAILOVER_TRIAL) / 1000, 120);
}
END_TEST

START_TEST(a_fallback_with_rare_keyframes_is_awaited_unless_the_source_returns)
{
    for (int returns = 0; returns < 2; returns++) {
        start(GOOD, GOOD);
        world.fallback_keys = 30 * YK_SECOND;
        run(1);
        world.source = DEAD;
        run(8);
        world.source = returns ? GOOD : DEAD;
        run(returns ? 6 : 21);
        ck_assert_uint_eq(world.picture_at, world.now);
        ck_assert(world.fallbacks == 1 && !world.failover.has_failed);
    }
}
END_TEST

START_TEST(a_source_with_few_datagrams_returns)
{
    start(GOOD, GOOD);
    run(1);
    world.source = DEAD;
    run(10);
    world.source = SLIDES;
    ck_assert_uint_le(until(YK_FAILOVER_SOURCE), 140000);
}
END_TEST

START_TEST(a_silent_fallback_is_reported_and_never_played)
{
    start(DEAD, DEAD);
    run(4);
    ck_assert(!world.failover.has_failed);
    run(60);
    ck_assert(world.failover.has_failed && !world.failover.is_available && world.fallbacks == 0);
    world.fallback = GOOD;
    ck_assert_uint_eq(until(YK_FAILOVER_FALLBACK), 100);
    run(1);
    ck_assert(!world.failover.has_failed);
    world.fallback = DEAD;
    ck_assert_uint_eq(until(YK_FAILOVER_SOURCE), 5000);
    ck_assert(world.failover.has_failed);
    world.source = GOOD;
    run(1);
    ck_assert(!world.failover.has_failed && !world.failover.wants_fallback);
}
END_TEST

START_TEST(a_fallback_without_a_picture_is_claimed_only_once)
{
    start(DEAD, SCRAMBLED);
    until(YK_FAILOVER_FALLBACK);
    ck_assert_uint_eq(until(YK_FAILOVER_SOURCE), 2000);
    for (int i = 0; i < 6000; i++) {
        step();
        ck_assert(world.failover.has_failed && !world.failover.is_showing);
    }
    ck_assert_uint_le(world.fallbacks, 10);
    world.fallback = GOOD;
    until(YK_FAILOVER_FALLBACK);
    step();
    ck_assert(world.failover.is_showing && !world.failover.has_failed);
}
END_TEST

START_TEST(a_switch_does_not_wait_and_a_dead_source_leaves_the_fallback)
{
    start(SCRAMBLED, GOOD);
    run(200);
    until(YK_FAILOVER_TRIAL);
    change_source(DEAD);
    ck_assert_int_eq(world.failover.phase, YK_FAILOVER_FALLBACK);
    world.trials = 0;
    run(30);
    ck_assert(world.trials == 0 && world.failover.is_showing);
    change_source(GOOD);
    ck_assert_uint_eq(until(YK_FAILOVER_SOURCE), 200);
}
END_TEST

START_TEST(each_new_source_gets_five_seconds)
{
    start(DEAD, GOOD);
    run(4);
    change_source(DEAD);
    ck_assert_uint_eq(until(YK_FAILOVER_FALLBACK), 5000);
}
END_TEST

START_TEST(a_fallback_that_is_removed_ends_at_once)
{
    start(DEAD, GOOD);
    run(10);
    world.has_fallback = false;
    ck_assert_uint_eq(until(YK_FAILOVER_SOURCE), 100);
    run(30);
    ck_assert(!world.failover.wants_fallback && !world.failover.has_failed);
}
END_TEST

START_TEST(after_any_history_the_best_stream_is_shown)
{
    uint32_t random = 1;

    for (int round = 0; round < 20; round++) {
        start(GOOD, GOOD);
        for (int i = 0; i < 20; i++) {
            random = random * 1664525 + 1013904223;
            world.source = (enum health)((random >> 8) % 6);
            world.fallback = (enum health)((random >> 12) % 6);
            if ((random >> 16) % 8 == 0) {
                change_source(world.source);
            }
            run((random >> 20) % 15);
        }
        world.source = round % 2 == 0 ? GOOD : DEAD;
        world.fallback = round % 4 == 0 ? FROZEN : GOOD;
        run(160);
        ck_assert_int_eq(world.failover.phase,
                         world.source == GOOD ? YK_FAILOVER_SOURCE : YK_FAILOVER_FALLBACK);
        ck_assert(world.picture_at == world.now && !world.failover.has_failed);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        the_fallback_comes_after_five_seconds_and_goes_after_five,
        the_fallback_replaces_the_black_outside_the_hours,
        a_failure_outside_the_hours_is_still_one,
        a_short_outage_changes_nothing,
        a_restart_of_the_player_does_not_count_as_five_seconds,
        a_source_without_a_picture_is_tried_less_and_less_often,
        a_source_that_keeps_failing_does_not_make_the_screen_flap,
        a_source_with_rare_keyframes_is_not_hidden_at_boot_or_after_a_switch,
        a_source_with_rare_keyframes_returns_with_its_first_one,
        a_source_that_starts_late_is_tried_at_once,
        video_without_keyframes_ends_in_the_fallback,
        a_fallback_with_rare_keyframes_is_awaited_unless_the_source_returns,
        a_source_with_few_datagrams_returns,
        a_silent_fallback_is_reported_and_never_played,
        a_fallback_without_a_picture_is_claimed_only_once,
        a_switch_does_not_wait_and_a_dead_source_leaves_the_fallback,
        each_new_source_gets_five_seconds,
        a_fallback_that_is_removed_ends_at_once,
        after_any_history_the_best_stream_is_shown,
        NULL};

    return suite_main("igmp failover", tests);
}

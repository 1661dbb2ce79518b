/* What a live encoder gives up on a slow host, and when it returns. */
#include "encoder/governor.h"

#include <math.h>

#include "lib/suite.h"

#define SECOND 1000000
#define HOUR 3600

static const struct yk_reduction everything = {YK_EFFORT_MINIMAL, 0.25, 2};
static const struct yk_reduction only_effort = {YK_EFFORT_MINIMAL, 1, 1};

struct source {
    struct yk_governor governor;
    int64_t now;
    int changes;
};

static struct source source_with(struct yk_reduction most)
{
    return (struct source){.governor.most = most, .now = 5 * (int64_t)SECOND};
}

/* The share of the full work that is left. It differs from the governor's own estimate. */
static double share_of(const struct source *source)
{
    static const double efforts[] = {1, 0.65, 0.5, 0.4};
    struct yk_reduction now = yk_governor_reduction(&source->governor);

    return efforts[now.effort] * now.scale * now.scale / now.rate_divisor;
}

static void count(struct source *source, struct yk_governor_work work, int64_t length)
{
    (void)yk_governor_count(&source->governor, (struct yk_governor_work){0}, source->now);
    source->changes += yk_governor_count(&source->governor, work, source->now += length);
}

/* One second, whose work would take `load` seconds. */
static void work(struct source *source, double load)
{
    count(source,
          (struct yk_governor_work){.busy = llround(fmin(load, 1) * SECOND),
                                    .sent = llround(SECOND / fmax(load, 1))},
          SECOND);
}

/* `load` is that of the full quality. Returns the number of changes. */
static int run(struct source *source, int seconds, double load)
{
    int before = source->changes;

    for (int i = 0; i < seconds; i++) {
        work(source, load * share_of(source));
    }
    return source->changes - before;
}

static void expect(const struct source *source, enum yk_effort effort, int height, int rate)
{
    struct yk_reduction now = yk_governor_reduction(&source->governor);

    ck_assert_int_eq(now.effort, effort);
    ck_assert_int_eq(lround(1080 * now.scale), height);
    ck_assert_int_eq(60 / now.rate_divisor, rate);
}

START_TEST(a_fast_host_a_slow_input_and_a_single_stall_change_nothing)
{
    struct source source = source_with(everything);

    run(&source, HOUR, 0.85);
    count(&source, (struct yk_governor_work){.busy = 9000000, .stalled = 9000000}, 9000000);
    for (int i = 0; i < HOUR; i++) {
        count(&source, (struct yk_governor_work){.busy = SECOND * 3 / 4, .sent = SECOND / 2},
              SECOND);
    }
    ck_assert_int_eq(source.changes, 0);
    ck_assert(!source.governor.is_too_slow);
}
END_TEST

START_TEST(effort_goes_first_and_the_fault_comes_last)
{
    static const int formats[][2] = {{720, 60}, {1080, 30}, {720, 30},
                                     {540, 30}, {360, 30},  {270, 30}};
    struct source source = source_with(everything);

    for (enum yk_effort effort = YK_EFFORT_MEDIUM; effort <= YK_EFFORT_MINIMAL; effort++) {
        run(&source, 2, 1000);
        expect(&source, effort, 1080, 60);
    }
    for (size_t i = 0; i < sizeof formats / sizeof *formats; i++) {
        run(&source, 2, 1000);
        expect(&source, YK_EFFORT_LOW, formats[i][0], formats[i][1]);
        ck_assert(!source.governor.is_too_slow);
    }
    ck_assert_int_eq(run(&source, YK_TOO_SLOW_SECONDS, 1000), 0);
    ck_assert(source.governor.is_too_slow);
    run(&source, 30, 0.6);
    expect(&source, YK_EFFORT_HIGH, 1080, 60);
    ck_assert(!source.governor.is_too_slow);
}
END_TEST

START_TEST(a_busy_host_that_loses_no_frames_keeps_its_picture)
{
    struct source source = source_with(everything);

    ck_assert_int_eq(run(&source, HOUR, 1.98), 2);
    expect(&source, YK_EFFORT_LOW, 1080, 60);
}
END_TEST

START_TEST(only_what_may_be_lowered_takes_a_step)
{
    struct source fixed = source_with(only_effort);
    struct source computer = source_with((struct yk_reduction){YK_EFFORT_MINIMAL, 1, 2});

    ck_assert_int_eq(run(&fixed, HOUR, 1000), 3);
    expect(&fixed, YK_EFFORT_MINIMAL, 1080, 60);
    computer.governor.first_effort = YK_EFFORT_MEDIUM;
    ck_assert_int_eq(run(&computer, 8, 1000), 4);
    expect(&computer, YK_EFFORT_MINIMAL, 1080, 30);
    ck_assert_int_eq(run(&computer, HOUR, 0.1), 1);
    expect(&computer, YK_EFFORT_MEDIUM, 1080, 60);
}
END_TEST

START_TEST(repeated_stalls_are_an_overload_until_the_stream_or_the_file_ends)
{
    struct source source = source_with(only_effort), next;

    for (int i = 0; i < 6 + YK_TOO_SLOW_SECONDS; i++) {
        count(&source, (struct yk_governor_work){SECOND / 2, SECOND / 3, .sent = SECOND / 2},
              SECOND);
    }
    ck_assert(source.governor.is_too_slow);
    next = source;
    yk_governor_next_file(&next.governor);
    work(&next, 0.1);
    work(&source, 0.1);
    ck_assert(source.governor.is_too_slow && !next.governor.is_too_slow);
    yk_governor_restart(&source.governor);
    ck_assert(!source.governor.is_too_slow);
    expect(&source, YK_EFFORT_MINIMAL, 1080, 60);
}
END_TEST

static int seconds_until_full(struct source *source, double load)
{
    int seconds = 0;

    for (; share_of(source) < 1 && seconds < HOUR; seconds++) {
        work(source, load);
    }
    return seconds;
}

START_TEST(each_failed_attempt_doubles_the_wait_and_a_success_resets_it)
{
    static const int waits[] = {8, 16, 32, 64, 128, 256, 512, 512};
    struct source source = source_with(everything);

    for (size_t i = 0; i < sizeof waits / sizeof *waits; i++) {
        run(&source, 6, 1000);
        ck_assert_int_eq(seconds_until_full(&source, 0.1), waits[i]);
    }
    run(&source, 120, 0.1);
    run(&source, 2, 1000);
    ck_assert_int_eq(seconds_until_full(&source, 0.75), 48); /* there seems to be no room */
}
END_TEST

START_TEST(failed_attempts_at_more_effort_do_not_delay_the_return_of_the_size)
{
    struct source source = source_with(everything);

    run(&source, HOUR, 1.45);
    expect(&source, YK_EFFORT_LOW, 1080, 60);
    run(&source, 6, 1000);
    run(&source, 30, 1.45);
    expect(&source, YK_EFFORT_LOW, 1080, 60);
}
END_TEST

/* One second of 60 frames, of which each `nth` is new and takes `load` of its period. */
static void show(struct source *source, int nth, double load)
{
    const int64_t period = SECOND / 60 + 1;

    for (int i = 0; i < 60; i++) {
        struct yk_governor_work frame = {.sent = period, .is_rest = i % nth != 0};

        frame.busy = frame.is_rest ? 100 : llround(load * (double)period);
        source->changes += yk_governor_count(&source->governor, frame, source->now += period);
    }
}

START_TEST(a_rest_is_neither_room_nor_overload)
{
    struct source source = source_with(only_effort);

    run(&source, 6 + YK_TOO_SLOW_SECONDS, 1000);
    ck_assert(source.governor.is_too_slow);
    for (int i = 0; i < 600; i++) {
        show(&source, 60, 0.1); /* typing */
    }
    ck_assert(!source.governor.is_too_slow && !source.governor.is_overloaded);
    for (int i = 0; i < 600; i++) {
        show(&source, 2, 0.85); /* a film, which would leave no room at the full rate */
    }
    expect(&source, YK_EFFORT_MINIMAL, 1080, 60);
    for (int i = 0; i < 10; i++) {
        show(&source, 3, 0.2);
    }
    expect(&source, YK_EFFORT_HIGH, 1080, 60);
    for (int i = 0; i < 10; i++) {
        count(&source, (struct yk_governor_work){SECOND, SECOND, .is_rest = true}, SECOND);
    }
    expect(&source, YK_EFFORT_HIGH, 1080, 60);
}
END_TEST

/* `decoding` is the load of a second thread at the full size and rate. The card has no mode below
 * the scale `smallest`. Returns the number of changes. */
static int run_card(struct source *source, int seconds, double decoding, double smallest)
{
    int before = source->changes;

    for (int i = 0; i < seconds; i++) {
        struct yk_reduction now = yk_governor_reduction(&source->governor);
        double noise = 1 + 0.02 * (i % 3 - 1), encoding = 0.8 * share_of(source);
        double load = noise * decoding * pow(fmax(now.scale, smallest), 2) / now.rate_divisor;
        double sent = SECOND / fmax(load, 1);

        count(source,
              (struct yk_governor_work){.busy = llround(sent * fmax(load, encoding)),
                                        .sent = llround(sent),
                                        .waited = llround(sent * fmax(load - encoding, 0))},
              SECOND);
    }
    return source->changes - before;
}

START_TEST(a_slow_decoder_costs_the_size_or_the_rate_but_not_both)
{
    struct source two_modes = source_with(everything), one_mode = source_with(everything);

    run_card(&two_modes, 15, 1.5, 2.0 / 3);
    expect(&two_modes, YK_EFFORT_LOW, 720, 60);
    run_card(&one_mode, 15, 1.5, 1);
    expect(&one_mode, YK_EFFORT_LOW, 1080, 30);
}
END_TEST

START_TEST(steps_that_gain_nothing_are_not_kept)
{
    static const struct {
        double decoding, smallest;
        int rate_divisor;
        enum yk_effort effort;
        int height, rate;
    } hosts[] = {{1.5, 1, 1, YK_EFFORT_HIGH, 1080, 60},
                 {3.5, 2.0 / 3, 1, YK_EFFORT_LOW, 720, 60},
                 {3, 1, 2, YK_EFFORT_LOW, 1080, 30},
                 {7, 2.0 / 3, 2, YK_EFFORT_LOW, 720, 30}};

    for (size_t i = 0; i < sizeof hosts / sizeof *hosts; i++) {
        struct source source =
            source_with((struct yk_reduction){YK_EFFORT_MINIMAL, 0.25, hosts[i].rate_divisor});

        run_card(&source, 30, hosts[i].decoding, hosts[i].smallest);
        ck_assert_int_eq(run_card(&source, HOUR, hosts[i].decoding, hosts[i].smallest), 0);
        expect(&source, hosts[i].effort, hosts[i].height, hosts[i].rate);
        ck_assert(source.governor.is_too_slow);
        run(&source, 30, 1000); /* now the encoder is the limit */
        expect(&source, YK_EFFORT_LOW, 270, 60 / hosts[i].rate_divisor);
    }
}
END_TEST

START_TEST(a_load_that_comes_and_goes_settles)
{
    for (int seconds = 1; seconds <= 60; seconds++) {
        struct source source = source_with(everything);

        for (int time = 0; time < 600 + HOUR; time += 2 * seconds) {
            source.changes = time < 600 ? 0 : source.changes;
            run(&source, seconds, 3);
            run(&source, seconds, 0.3);
        }
        ck_assert(share_of(&source) < 1);
        ck_assert_msg(source.changes <= 10, "%d changes, with turns of %d s", source.changes,
                      seconds);
    }
}
END_TEST

START_TEST(two_sources_on_one_host_settle)
{
    for (int tenths = 3; tenths < 100; tenths++) {
        struct source a = source_with(everything), b = source_with(everything);
        int overloaded = 0;

        for (int time = 0; time < 2 * HOUR; time++) {
            double load = tenths / 10.0 * (share_of(&a) + (time < 31 ? 0 : share_of(&b)));

            work(&a, load);
            work(&b, time < 31 ? 0 : load);
            overloaded += time >= HOUR && 1 - 1 / load > 0.03; /* of the frames are lost */
        }
        ck_assert_msg(overloaded < HOUR / 100, "%d s of overload at %d", overloaded, tenths);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_fast_host_a_slow_input_and_a_single_stall_change_nothing,
        effort_goes_first_and_the_fault_comes_last,
        only_what_may_be_lowered_takes_a_step,
        a_busy_host_that_loses_no_frames_keeps_its_picture,
        repeated_stalls_are_an_overload_until_the_stream_or_the_file_ends,
        each_failed_attempt_doubles_the_wait_and_a_success_resets_it,
        failed_attempts_at_more_effort_do_not_delay_the_return_of_the_size,
        a_rest_is_neither_room_nor_overload,
        a_slow_decoder_costs_the_size_or_the_rate_but_not_both,
        steps_that_gain_nothing_are_not_kept,
        a_load_that_comes_and_goes_settles,
        two_sources_on_one_host_settle,
        NULL};

    return suite_main("governor", tests);
}

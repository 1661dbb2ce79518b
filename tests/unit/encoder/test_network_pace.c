/* When a stream counts as arriving too slowly. */
#include "encoder/network/network_pace.h"

#include "lib/suite.h"

#define SECOND INT64_C(1000000)
#define FRAME (SECOND / 25)

static struct yk_network_pace pace;
static int64_t now, lag;

static void begin(void)
{
    pace = (struct yk_network_pace){.is_slow = false};
    now = lag = SECOND;
}

/* The lag grows by `growth` with each frame. True if the stream was ever slow. */
static bool play(int seconds, int64_t growth)
{
    bool was_slow = false;

    for (int64_t end = now + seconds * SECOND; now < end; now += FRAME + growth) {
        yk_pace_note(&pace, lag += growth, now);
        was_slow |= pace.is_slow;
    }
    return was_slow;
}

static void pause_for(int seconds)
{
    now += seconds * SECOND;
    lag += seconds * SECOND;
}

START_TEST(a_slow_stream_is_noticed_and_recovers)
{
    begin();
    ck_assert(!play(6, FRAME / 2));
    ck_assert(play(8, FRAME / 2));
    play(8, 0);
    ck_assert(pace.is_slow);
    play(12, 0);
    ck_assert(!pace.is_slow);
}
END_TEST

START_TEST(the_warning_returns_only_after_a_short_outage)
{
    begin();
    ck_assert(play(14, FRAME / 2));
    pause_for(2);
    yk_pace_restart(&pace);
    ck_assert(play(1, FRAME / 2));
    pause_for(60);
    yk_pace_restart(&pace);
    ck_assert(!play(1, 0));
}
END_TEST

START_TEST(regular_pauses_keep_the_warning_on)
{
    begin();
    for (int i = 0; i < 20; i++) {
        play(20, 0);
        ck_assert(pace.is_slow == (i >= 3));
        pause_for(1);
    }
}
END_TEST

START_TEST(drift_rare_pauses_and_outages_do_not_count)
{
    begin();
    ck_assert(!play(600, FRAME / 200));
    for (int i = 0; i < 5; i++) {
        pause_for(2);
        ck_assert(!play(40, 0));
    }
    ck_assert(!play(60, 0));
    for (int i = 0; i < 5; i++) {
        pause_for(10);
        yk_pace_restart(&pace);
        ck_assert(!play(7, 0));
    }
}
END_TEST

START_TEST(bursts_do_not_count)
{
    for (int64_t burst = SECOND / 2; burst <= 5 * SECOND; burst += SECOND / 2) {
        begin();
        for (int64_t time = 0; time < 120 * SECOND; time += FRAME) {
            now = (time / burst + 1) * burst;
            yk_pace_note(&pace, now - time, now);
            ck_assert(!pace.is_slow);
        }
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_slow_stream_is_noticed_and_recovers,
                                  the_warning_returns_only_after_a_short_outage,
                                  regular_pauses_keep_the_warning_on,
                                  drift_rare_pauses_and_outages_do_not_count,
                                  bursts_do_not_count,
                                  NULL};

    return suite_main("network_pace", tests);
}

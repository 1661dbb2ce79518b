/* A control server that did not run for a while does not report its screens as offline. */
#include "unit/control_trace.h"

static bool is_live(const char *name)
{
    struct yk_id id = yk_id_from(name);

    return yk_peers_is_live(&yk_control_observer(bar.control)->site.peers, &id);
}

START_TEST(only_a_screen_that_stays_silent_goes_offline)
{
    struct yk_control *paused;

    trace_open();
    bar_pass(10 * YK_SECOND);
    paused = bar.control;
    bar.control = NULL;
    bar_power("tv-2", false);
    bar_pass(2 * YK_PEER_TIMEOUT);
    bar.control = paused;
    bar_step((struct yk_control_input){.kind = YK_CONTROL_TICK});
    ck_assert(is_live("tv-1") && is_live("tv-2"));
    bar_pass(YK_PAUSE_GRACE + YK_MS);
    ck_assert(is_live("tv-1") && !is_live("tv-2"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        only_a_screen_that_stays_silent_goes_offline,
        NULL,
    };

    return suite_main("control pause", tests);
}

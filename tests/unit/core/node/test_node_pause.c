/* A node that did not run for a while does not blame its peers for the silence. */
#include "core/site/peers.h"
#include "lib/suite.h"
#include "unit/rig.h"

#define PAUSE (8 * YK_SECOND)

static struct rig rig;

static void start(void)
{
    rig_init(&rig, YK_ROLE_CONSUMER);
    rig_start(&rig);
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_forget(&rig);
}

static void pause_for(yk_time duration)
{
    static struct yk_effects effects;
    struct yk_input input = {.kind = YK_INPUT_RESUME};

    rig_pass(&rig, 0);
    input.as.resume.due = yk_node_deadline(rig.node);
    rig.now += duration;
    input.now = rig.now;
    yk_node_step(rig.node, &input, &effects);
}

START_TEST(a_peer_that_is_heard_after_each_pause_is_never_lost)
{
    start();
    for (unsigned i = 0; i < 3; i++) {
        pause_for(PAUSE);
        rig_pass(&rig, YK_ANN_INTERVAL + YK_ANN_INTERVAL / 4);
        rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    }
    rig_expect_not(&rig, "node-lost");
}
END_TEST

START_TEST(a_silent_peer_is_lost_after_the_grace_period)
{
    start();
    pause_for(PAUSE);
    rig_pass(&rig, YK_PAUSE_GRACE - YK_MS);
    rig_expect_not(&rig, "node-lost");
    rig_pass(&rig, YK_MS);
    rig_expect_has(&rig, "node-lost");
}
END_TEST

START_TEST(further_pauses_do_not_hide_a_loss)
{
    start();
    pause_for(PAUSE);
    rig_pass(&rig, YK_MS);
    pause_for(PAUSE);
    rig_pass(&rig, YK_MS);
    rig_expect_has(&rig, "node-lost");
}
END_TEST

START_TEST(a_slight_delay_is_no_pause)
{
    start();
    rig_pass(&rig, YK_PEER_TIMEOUT - YK_MS);
    pause_for(YK_PAUSE_MIN / 2);
    rig_pass(&rig, YK_MS);
    rig_expect_has(&rig, "node-lost");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_peer_that_is_heard_after_each_pause_is_never_lost,
        a_silent_peer_is_lost_after_the_grace_period,
        further_pauses_do_not_hide_a_loss,
        a_slight_delay_is_no_pause,
        NULL,
    };

    return suite_main("node pause", tests);
}

/* A node stays heard, or is heard again: after a copy of it ran, and after a start with a clock that is
 * ahead (docs/protocol.md#sequence-numbers). */
#include <stdlib.h>

#include "lib/suite.h"
#include "unit/rig.h"

#define DAY ((int64_t)24 * YK_HOUR)

static struct rig rig;

static struct yk_node_view view(void)
{
    struct yk_node_view seen;

    yk_node_view(rig.node, &seen);
    return seen;
}

static uint64_t next_number(void)
{
    struct yk_node_view seen = view();

    return seen.seq_bound - seen.seq_left;
}

static const char *own_id(enum yk_role role)
{
    return role == YK_ROLE_PRODUCER ? "enc-1" : "dec-1";
}

static void started(enum yk_role role)
{
    rig_init(&rig, role);
    rig_start(&rig);
    rig_pass(&rig, 4 * YK_SECOND);
}

/* A copy of the node sends this number. */
static void copy_sends(enum yk_role role, uint64_t number)
{
    struct yk_frame frame = {.type = YK_TYPE_BYE, .seq = number};

    rig_hear(&rig, own_id(role), &frame);
}

/* ---- a copy of the node ran for a moment */

static void goes_on_above_a_copy(enum yk_role role)
{
    uint64_t copys, own;

    started(role);
    own = next_number();
    copys = own + 1000 * YK_SECOND;
    copy_sends(role, copys - 1);
    rig_pass(&rig, 5 * YK_SECOND);
    copy_sends(role, copys);
    rig_pass(&rig, YK_PEER_TIMEOUT - YK_MS); /* it may still run */
    ck_assert_uint_lt(next_number(), own + 100);
    rig_forget(&rig);
    rig_pass(&rig, YK_ANN_INTERVAL + YK_ANN_INTERVAL / 4 + YK_MS);
    rig_expect_has(&rig, "persist bound+");
    rig_expect_has(&rig, "ann ");
    ck_assert_uint_gt(next_number(), copys);
    ck_assert_uint_eq(rig.disk.seq, copys + YK_SEQ_BLOCK);
    rig_fini(&rig);
}

START_TEST(consumer_goes_on_above_the_numbers_of_a_copy_that_is_silent)
{
    goes_on_above_a_copy(YK_ROLE_CONSUMER);
}
END_TEST

START_TEST(producer_goes_on_above_the_numbers_of_a_copy_that_is_silent)
{
    goes_on_above_a_copy(YK_ROLE_PRODUCER);
}
END_TEST

START_TEST(copy_that_runs_on_is_left_its_numbers)
{
    uint64_t own;

    started(YK_ROLE_CONSUMER);
    own = next_number();
    for (uint64_t i = 0; i < 30; i++) {
        copy_sends(YK_ROLE_CONSUMER, own + 1000 * YK_SECOND + i);
        rig_pass(&rig, 2 * YK_SECOND);
    }
    ck_assert_uint_lt(next_number(), own + 1000);
    rig_fini(&rig);
}
END_TEST

START_TEST(numbers_above_a_copys_are_saved_before_they_are_used)
{
    uint64_t own, copys;

    started(YK_ROLE_CONSUMER);
    own = next_number();
    copys = own + 1000 * YK_SECOND;
    copy_sends(YK_ROLE_CONSUMER, copys);
    rig.hold_saves = true;
    rig_pass(&rig, YK_PEER_TIMEOUT);
    rig_forget(&rig);
    rig_pass(&rig, 3 * YK_SECOND);
    rig_expect_has(&rig, "ann "); /* under the old numbers: the rig checks the bound */
    rig_expect_not(&rig, "seq-exhausted");
    ck_assert_uint_lt(next_number(), own + 100);
    rig_saved(&rig, false);
    rig_pass(&rig, 5 * YK_SECOND); /* it is tried again */
    rig_forget(&rig);
    rig_saved(&rig, true);
    rig_expect(&rig, "ann idle never\n"); /* without the fault */
    ck_assert_uint_eq(next_number(), copys + 2);
    rig_fini(&rig);
}
END_TEST

START_TEST(copy_within_our_own_block_needs_no_save)
{
    uint64_t own;

    started(YK_ROLE_CONSUMER);
    own = next_number();
    copy_sends(YK_ROLE_CONSUMER, own + 100);
    rig_forget(&rig);
    rig_pass(&rig, YK_PEER_TIMEOUT);
    rig_expect_not(&rig, "persist");
    ck_assert_uint_gt(next_number(), own + 100);
    rig_fini(&rig);
}
END_TEST

START_TEST(copy_that_nobody_hears_is_not_followed)
{
    uint64_t own;

    started(YK_ROLE_CONSUMER);
    own = next_number();
    copy_sends(YK_ROLE_CONSUMER, own + 2 * YK_HOUR); /* its clock is ahead: all drop its frames */
    rig_pass(&rig, 2 * YK_PEER_TIMEOUT);
    ck_assert(view().id_conflict);
    ck_assert_uint_lt(next_number(), own + 100);
    rig_fini(&rig);
}
END_TEST

/* ---- a start with a clock that may be wrong */

/* A consumer that is paired, with its last save so many nanoseconds ago by its clock, which is so
 * much ahead. */
static void start_after(int64_t age_ns, int64_t ahead_ns)
{
    rig_start_paired(&rig);
    rig.state_age = (yk_time)age_ns;
    rig.wall_ns += ahead_ns;
    rig_restart(&rig);
    rig.wall_ns -= ahead_ns; /* the peers' clock */
}

START_TEST(start_with_a_clock_that_is_ahead_takes_the_peers_time)
{
    uint64_t bound;

    start_after(200 * DAY, 200 * DAY);
    bound = rig.disk.seq;
    rig_expect_has(&rig, "detach restart\n"); /* the picture does not wait */
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_expect_has(&rig, "attach " MEDIA_5);
    rig_report(&rig, YK_REPORT_ACTIVE, "joined");
    rig_pass(&rig, 3 * YK_SECOND - YK_MS);
    rig_expect_not(&rig, "persist");
    rig_expect_not(&rig, "ann");
    ck_assert(view().listening);
    rig_pass(&rig, YK_MS);
    rig_expect_has(&rig, "persist bound+");
    rig_expect_has(&rig, "evt started\nevt media-up\nann active enc-1 7/op-a");
    rig_expect_not(&rig, "seq-exhausted");
    ck_assert(!view().listening);
    ck_assert_uint_gt(rig.disk.seq, bound);
    ck_assert_uint_lt(rig.disk.seq, (uint64_t)rig.wall_ns + rig.now + YK_SECOND);
    rig_fini(&rig);
}
END_TEST

START_TEST(start_after_a_long_time_takes_the_clock_that_the_peers_confirm)
{
    start_after(30 * DAY, 0);
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_pass(&rig, 3 * YK_SECOND);
    ck_assert_uint_gt(rig.disk.seq, (uint64_t)rig.wall_ns + rig.now - YK_SECOND);
    rig_fini(&rig);
}
END_TEST

/* A peer whose clock is at its beginning is heard by all; that it is ahead of ours proves nothing. */
START_TEST(peers_time_never_puts_the_numbers_ahead_nor_below_the_saved_bound)
{
    uint64_t bound;

    start_after(30 * DAY, 0);
    bound = rig.disk.seq;
    rig.wall_ns -= 1000 * DAY;
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_pass(&rig, 3 * YK_SECOND);
    ck_assert_uint_eq(rig.disk.seq, bound + YK_SEQ_BLOCK);
    rig_fini(&rig);
    start_after(30 * DAY, 0);
    rig.wall_ns += 1000 * DAY;
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig.wall_ns -= 1000 * DAY;
    rig_pass(&rig, 3 * YK_SECOND);
    ck_assert_uint_lt(rig.disk.seq, (uint64_t)rig.wall_ns + rig.now + YK_SECOND);
    rig_fini(&rig);
}
END_TEST

START_TEST(start_without_peers_takes_the_clock)
{
    start_after(200 * DAY, 200 * DAY);
    rig_pass(&rig, 3 * YK_SECOND);
    ck_assert_uint_gt(rig.disk.seq, (uint64_t)rig.wall_ns + 199 * (uint64_t)DAY);
    rig_fini(&rig);
}
END_TEST

START_TEST(start_without_a_network_listens_when_there_is_one)
{
    start_after(2 * DAY, 2 * DAY);
    rig.is_offline = true;
    rig_restart(&rig);
    rig_forget(&rig);
    rig_pass(&rig, 60 * YK_SECOND);
    ck_assert(view().listening);
    rig_return(&rig);
    rig_pass(&rig, 2 * YK_SECOND);
    rig_expect_not(&rig, "persist");
    rig_pass(&rig, 2 * YK_SECOND);
    rig_expect_has(&rig, "persist");
    rig_expect_has(&rig, "ann ");
    rig_fini(&rig);
}
END_TEST

START_TEST(start_within_a_day_does_not_listen)
{
    start_after(DAY, 0);
    rig_expect_has(&rig, "persist");
    rig_expect_has(&rig, "ann ");
    rig_fini(&rig);
}
END_TEST

START_TEST(intent_heard_while_listening_is_judged_after_it)
{
    start_after(2 * DAY, 0);
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_intent(&rig, "dec-1", "enc-2", 8, "op-b");
    rig_expect_not(&rig, "ack");
    rig_pass(&rig, 10 * YK_SECOND);
    rig_expect_has(&rig, "ack 8/op-b applied\n");
    rig_fini(&rig);
}
END_TEST

START_TEST(stop_while_listening_ends_at_once)
{
    start_after(2 * DAY, 0);
    rig_stop(&rig);
    rig_pass(&rig, 5 * YK_SECOND);
    rig_expect_has(&rig, "stopped\n");
    rig_expect_not(&rig, "persist");
    rig_fini(&rig);
}
END_TEST

START_TEST(numbers_saved_too_high_are_told_from_a_clock_that_is_ahead)
{
    struct yk_frame frame = {.type = YK_TYPE_BYE};

    started(YK_ROLE_CONSUMER);
    frame.seq = rig.disk.seq + 5 * YK_HOUR;
    rig_hear(&rig, "enc-7", &frame);
    ck_assert_int_eq(yk_site_refused(view().site, &frame.origin, rig.now)->why, YK_REFUSED_HIGH);
    rig.wall_ns += 5 * (int64_t)YK_HOUR; /* the other's clock */
    rig_hear(&rig, "enc-7", &frame);
    ck_assert_int_eq(yk_site_refused(view().site, &frame.origin, rig.now)->why, YK_REFUSED_AHEAD);
    rig_fini(&rig);
}
END_TEST

START_TEST(clock_that_was_set_gives_the_state_file_a_new_time)
{
    started(YK_ROLE_CONSUMER);
    rig_forget(&rig);
    rig_set_clock(&rig, -200 * DAY);
    rig_expect_has(&rig, "persist bound+4096 never\n");
    rig_fini(&rig);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        consumer_goes_on_above_the_numbers_of_a_copy_that_is_silent,
        producer_goes_on_above_the_numbers_of_a_copy_that_is_silent,
        copy_that_runs_on_is_left_its_numbers,
        numbers_above_a_copys_are_saved_before_they_are_used,
        copy_within_our_own_block_needs_no_save,
        copy_that_nobody_hears_is_not_followed,
        start_with_a_clock_that_is_ahead_takes_the_peers_time,
        start_after_a_long_time_takes_the_clock_that_the_peers_confirm,
        peers_time_never_puts_the_numbers_ahead_nor_below_the_saved_bound,
        start_without_peers_takes_the_clock,
        start_without_a_network_listens_when_there_is_one,
        start_within_a_day_does_not_listen,
        intent_heard_while_listening_is_judged_after_it,
        stop_while_listening_ends_at_once,
        numbers_saved_too_high_are_told_from_a_clock_that_is_ahead,
        clock_that_was_set_gives_the_state_file_a_new_time,
        NULL,
    };

    return suite_main("heard node", tests);
}

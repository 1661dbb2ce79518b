#include <string.h>

#include "core/node/rng.h"
#include "diagnosis/ping.h"
#include "lib/suite.h"
#include "unit/cli_rig.h"

#define SEEDS 300

/* A node's cadence as docs/spec/extensions.md#announce gives it, and the network between it and
 * us. */
struct world {
    bool is_deaf, is_at_limit, is_foreign, is_dead;
    bool is_full; /* its announcements have no room for a token */
    unsigned loss_percent;
    unsigned lost_frame; /* the number of the only one that is lost; 0: none */
    yk_time rhythm;      /* it announces itself this often by itself; 0: regularly */
    yk_time latency;     /* of a request */
    bool has_rival;      /* another tool asks whenever we do, and the node hears that one */
    struct yk_rng rng;
    unsigned frames, requested;
    bool has_token;
    yk_time now, announced_at, due, request_at;
    struct yk_ping ping;
};

static bool arrives(struct world *world)
{
    return ++world->frames != world->lost_frame &&
           yk_rng_between(&world->rng, 0, 99) >= world->loss_percent;
}

static yk_time interval(struct world *world)
{
    return world->rhythm != 0 ? world->rhythm
                              : yk_rng_between(&world->rng, 1500 * YK_MS, 2500 * YK_MS);
}

static void on_request(struct world *world)
{
    yk_time earliest = world->announced_at + 250 * YK_MS;
    yk_time due = world->now > earliest ? world->now : earliest;

    if (world->requested < 5 && due < world->due) {
        world->requested++;
        world->due = due;
    }
}

static const char *answers(const struct world *world)
{
    if (world->has_token) {
        return world->is_full ? "+" : world->has_rival ? "0000abce0000abcd" : "0000abcd";
    }
    return world->has_rival ? "0000abce" : "";
}

static void announce(struct world *world)
{
    struct yk_frame frame = cli_consumer("tv", "TV", YK_STATE_IDLE, NULL, 0, "");

    frame.as.ann.has_answers = !world->is_foreign;
    frame.as.ann.answers = yk_slice_of(answers(world));
    world->has_token = false;
    if (world->now >= world->announced_at + 1500 * YK_MS) {
        world->requested = 0;
    }
    world->announced_at = world->now;
    world->due = world->now + interval(world);
    if (!world->is_dead && arrives(world)) {
        yk_ping_receive(&world->ping, &frame, world->now);
    }
}

static void ask(struct world *world)
{
    if (world->has_rival) {
        on_request(world);
    }
    if (!world->is_deaf && arrives(world) && world->request_at < world->now) {
        world->request_at = world->now + world->latency;
    }
}

/* Returns the world as it is when the ping has its result. */
static struct world run(struct world world, unsigned seed)
{
    struct yk_frame frame = cli_consumer("tv", "TV", YK_STATE_IDLE, NULL, 0, "");
    static struct cli_rig rig;

    cli_rig_init(&rig);
    cli_hear(&rig, frame);
    world.rng.state = seed;
    world.now = CLI_NOW + YK_SECOND + seed * YK_MS;
    world.due = world.now + yk_rng_between(&world.rng, 0, interval(&world));
    world.announced_at = world.now - yk_rng_between(&world.rng, 260 * YK_MS, 1000 * YK_MS);
    world.requested = world.is_at_limit ? 5 : 0;
    world.ping.node = cli_id("tv");
    yk_ping_begin(&world.ping, &rig.observer.site.peers, 0xabcd, world.now);
    cli_rig_fini(&rig);
    for (; world.ping.result == YK_PING_ASKING; world.now += YK_MS) {
        if (yk_ping_ask(&world.ping, world.now)) {
            ask(&world);
        }
        if (world.now == world.request_at) {
            world.has_token = true;
            on_request(&world);
        }
        if (world.now >= world.due) {
            announce(&world);
        }
    }
    return world;
}

/* Every seed has this result, within this time. */
static void expect(struct world world, enum yk_ping_result result, yk_time limit)
{
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        struct world after = run(world, seed);

        ck_assert_msg(after.ping.result == result, "seed %u: %d", seed, after.ping.result);
        ck_assert_uint_le(after.now - after.ping.began, limit);
    }
}

START_TEST(a_healthy_node_is_proved_at_once)
{
    expect((struct world){0}, YK_PING_YES, YK_MS);
}
END_TEST

START_TEST(the_time_is_that_of_the_network)
{
    struct world after = run((struct world){.latency = 120 * YK_MS}, 1);

    ck_assert_str_eq(yk_ping_check(&after.ping, "").text,
                     "tv hears this host: it answered in 120.0 ms");
}
END_TEST

START_TEST(neither_the_limit_nor_a_lost_frame_is_silence)
{
    for (unsigned lost = 0; lost <= 8; lost++) {
        expect((struct world){.lost_frame = lost}, YK_PING_YES, 6 * YK_SECOND);
    }
    expect((struct world){.is_at_limit = true}, YK_PING_YES, 6 * YK_SECOND);
}
END_TEST

START_TEST(a_lossy_network_fails_no_node)
{
    unsigned proved = 0;

    for (unsigned seed = 1; seed <= 10 * SEEDS; seed++) {
        struct world after = run((struct world){.loss_percent = 10, .is_at_limit = seed % 2}, seed);

        ck_assert_int_ne(after.ping.result, YK_PING_NO);
        proved += after.ping.result == YK_PING_YES;
    }
    ck_assert_uint_gt(proved, 9 * SEEDS);
}
END_TEST

START_TEST(a_slow_answer_counts)
{
    expect((struct world){.latency = 1200 * YK_MS}, YK_PING_YES, 1500 * YK_MS);
    expect((struct world){.latency = 2600 * YK_MS, .rhythm = 250 * YK_MS}, YK_PING_YES,
           3 * YK_SECOND);
}
END_TEST

START_TEST(no_announcement_without_the_token_is_an_answer)
{
    expect((struct world){.is_deaf = true}, YK_PING_NO, 8 * YK_SECOND);
    for (yk_time rhythm = 250 * YK_MS; rhythm <= 1500 * YK_MS; rhythm += 250 * YK_MS) {
        expect((struct world){.is_deaf = true, .rhythm = rhythm}, YK_PING_NO, 8 * YK_SECOND);
    }
}
END_TEST

START_TEST(another_tool_changes_no_result)
{
    expect((struct world){.has_rival = true}, YK_PING_YES, YK_MS);
    expect((struct world){.is_deaf = true, .has_rival = true}, YK_PING_NO, 8 * YK_SECOND);
}
END_TEST

START_TEST(a_node_that_is_dead_or_cannot_answer_is_not_judged)
{
    expect((struct world){.is_dead = true}, YK_PING_OFFLINE, 3 * YK_SECOND);
    expect((struct world){.is_foreign = true, .is_deaf = true}, YK_PING_UNABLE, 3 * YK_SECOND);
    expect((struct world){.is_foreign = true}, YK_PING_UNABLE, YK_MS);
    expect((struct world){.is_full = true}, YK_PING_UNCLEAR, 11 * YK_SECOND);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_healthy_node_is_proved_at_once,
        the_time_is_that_of_the_network,
        neither_the_limit_nor_a_lost_frame_is_silence,
        a_lossy_network_fails_no_node,
        a_slow_answer_counts,
        no_announcement_without_the_token_is_an_answer,
        another_tool_changes_no_result,
        a_node_that_is_dead_or_cannot_answer_is_not_judged,
        NULL,
    };
    return suite_main("ping", tests);
}

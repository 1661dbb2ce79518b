/* Random settings, pairings, button presses, failures and restarts. A failure prints its seed. */
#include <inttypes.h>

#include "lib/suite.h"
#include "unit/power_rig.h"

#define SEEDS 300
#define EVENTS 40
#define LAW(condition)                                                    \
    do {                                                                  \
        if (!(condition)) {                                               \
            ck_abort_msg("seed %" PRIu64 ": %s", world.seed, #condition); \
        }                                                                 \
    } while (0)

/* What the laws know, independently of the machine. */
static struct world {
    struct power_rig rig;
    struct yk_rng rng;
    uint64_t seed;
    yk_time on_until, off_from, off_until; /* when commands are allowed */
    yk_time restore_from, restore_until;   /* likewise for either command, after a boot */
    yk_time on_since; /* the order or boot after which "on" may wait; 0: none */
    bool is_over;     /* the time for the current order has passed */
} world;

static uint64_t roll(uint64_t count)
{
    return yk_rng_next(&world.rng) % count;
}

static bool wants_on(void)
{
    const struct yk_power_order *order = &world.rig.order;

    return order->power == YK_POWER_ON || (order->power == YK_POWER_AUTO && order->is_paired);
}

static void allow_commands(void)
{
    yk_time now = world.rig.now;

    world.is_over = false;
    world.on_since = wants_on() ? now : 0;
    if (wants_on()) {
        world.on_until = now + YK_POWER_LIMIT;
        world.off_until = 0;
    } else if (world.rig.order.power == YK_POWER_AUTO) {
        /* An attempt that is running continues during the delay. */
        world.off_from = world.off_until > now ? world.off_from : now + YK_POWER_AUTO_DELAY;
        world.off_until = now + YK_POWER_AUTO_DELAY + YK_POWER_LIMIT;
    } else {
        world.on_until = 0;
        world.off_from = now;
        world.off_until = now + YK_POWER_LIMIT;
    }
}

/* Until the display accepts something, each request that does not reach it gives "on" more time,
 * but not beyond the limit of the wait. */
static void allow_waiting(void)
{
    const struct power_rig *rig = &world.rig;

    if (world.on_since != 0 && rig->accepted_at <= world.on_since &&
        rig->unreached_at >= world.on_since &&
        rig->unreached_at <= world.on_since + YK_POWER_BOOT_WAIT + YK_POWER_ON_WAIT &&
        (rig->unreached_at < world.on_until || rig->unreached_at < world.restore_until)) {
        world.on_until = rig->unreached_at + YK_POWER_POLL + YK_POWER_CHECK + YK_POWER_LIMIT;
        world.is_over = false;
    }
}

static void check_request(struct power_rig *rig, enum yk_display_request request)
{
    allow_waiting();
    LAW(rig->order.power != YK_POWER_UNSET);
    LAW(rig->can_read || request == YK_REQUEST_ON || request == YK_REQUEST_OFF);
    if (rig->now >= world.restore_from && rig->now < world.restore_until) {
        return;
    }
    if (request == YK_REQUEST_ON || request == YK_REQUEST_SELECT) {
        LAW(rig->now < world.on_until);
    } else if (request == YK_REQUEST_OFF) {
        LAW(rig->now >= world.off_from && rig->now < world.off_until);
    }
    LAW(!world.is_over || request == YK_REQUEST_READ);
}

static struct power_model random_model(void)
{
    static const enum yk_fault faults[8] = {YK_FAULT_DISPLAY_UNREACHABLE,
                                            YK_FAULT_DISPLAY_PASSWORD};
    struct power_model model = {.broken = faults[roll(8)]};

    model.transition = roll(4) * 10 * YK_SECOND;
    model.latency = roll(4) * roll(500) * YK_MS;
    model.ignores = roll(6) == 0;
    model.is_mute = roll(6) == 0;
    model.sleeps = roll(6) == 0;
    model.refuses_input = roll(8) == 0;
    model.is_cec = roll(2) == 0;
    return model;
}

static void restart(bool is_boot)
{
    yk_time now = world.rig.now;

    if (is_boot) {
        world.on_until = world.off_until = 0;
        world.on_since = wants_on() ? now : 0;
        world.restore_from = now + YK_POWER_BOOT_WAIT;
        world.restore_until = world.restore_from + YK_POWER_LIMIT;
    } else if (now < world.restore_until) {
        world.restore_until =
            (now > world.restore_from ? now : world.restore_from) + YK_POWER_LIMIT;
    }
    if (!is_boot && !world.is_over) {
        allow_commands();
    }
    power_rig_restart(&world.rig, is_boot);
}

static void happen(void)
{
    struct power_rig *rig = &world.rig;

    switch (roll(8)) {
    case 0:
    case 1:
        power_rig_set(rig, (enum yk_power)roll(4));
        allow_commands();
        break;
    case 2:
        power_rig_pair(rig, roll(2) == 0);
        if (rig->order.power == YK_POWER_AUTO) {
            allow_commands();
        }
        break;
    case 3:
        power_rig_press(rig, roll(2) == 0);
        yk_power_notice(&rig->machine, rig->now);
        break;
    case 4:
        rig->model = random_model();
        break;
    case 5:
        restart(roll(3) == 0);
        break;
    case 6: /* a reload */
        rig->pending = YK_REQUEST_NONE;
        rig->can_read = roll(4) != 0;
        yk_power_connect(&rig->machine, rig->can_read, rig->now);
        break;
    default:
        power_rig_press(rig, roll(2) == 0);
        break;
    }
}

static void live(uint64_t seed)
{
    static const yk_time pauses[] = {YK_SECOND, 15 * YK_SECOND, 400 * YK_SECOND};

    world = (struct world){.rng = {seed}, .seed = seed};
    power_rig_open(&world.rig, random_model(), true, seed);
    world.rig.watch = check_request;
    for (int i = 0; i < EVENTS; i++) {
        yk_time longest = pauses[roll(3)];

        happen();
        power_rig_run(&world.rig, roll(longest));
        allow_waiting();
        world.is_over |= world.rig.now > world.on_until && world.rig.now > world.off_until;
        LAW((yk_power_state(&world.rig.machine) == YK_DISPLAY_NONE) ==
            (world.rig.order.power == YK_POWER_UNSET));
        LAW(!wants_on() || world.rig.now < world.restore_until ||
            !yk_power_is_off(&world.rig.machine));
    }
}

/* Whatever came before, a working display follows the next order. */
START_TEST(commands_need_a_recent_order_and_a_working_display_obeys)
{
    struct power_rig *rig = &world.rig;

    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        bool is_on = seed % 2 == 0;

        live(seed);
        rig->model = (struct power_model){.transition = roll(30) * YK_SECOND};
        power_rig_set(rig, is_on ? YK_POWER_ON : YK_POWER_OFF);
        allow_commands();
        power_rig_run(rig, YK_POWER_LIMIT);
        LAW(rig->is_on == is_on);
        LAW(!is_on || !rig->can_read || rig->has_input);
        LAW(yk_power_fault(&rig->machine) == YK_FAULT_NONE);
        LAW(yk_power_is_off(&rig->machine) == !is_on);
    }
}
END_TEST

START_TEST(at_rest_the_announced_state_is_true_or_unknown)
{
    struct power_rig *rig = &world.rig;

    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        enum yk_display state;

        live(seed);
        power_rig_run(rig, 5 * YK_POWER_LIMIT);
        state = yk_power_state(&rig->machine);
        if (rig->order.power == YK_POWER_UNSET) {
            LAW(yk_power_deadline(&rig->machine) == YK_TIME_NEVER);
        } else if (!rig->can_read || rig->model.is_mute || rig->model.broken != YK_FAULT_NONE ||
                   (rig->model.sleeps && !rig->is_on)) {
            LAW(state == YK_DISPLAY_UNKNOWN);
        } else {
            LAW(state == (rig->is_on ? YK_DISPLAY_ON : YK_DISPLAY_OFF));
        }
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        commands_need_a_recent_order_and_a_working_display_obeys,
        at_rest_the_announced_state_is_true_or_unknown,
        NULL,
    };

    return suite_main("display power laws", tests);
}

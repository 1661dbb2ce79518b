#include "unit/power_rig.h"

#include <assert.h>

#define STEPS_AT_ONCE_MAX 8

static void start_agent(struct power_rig *rig, struct yk_power_mark mark, uint64_t seed)
{
    rig->pending = YK_REQUEST_NONE;
    yk_power_init(&rig->machine, &mark, seed);
    yk_power_connect(&rig->machine, rig->can_read, rig->now);
    yk_power_set(&rig->machine, &rig->order, rig->now);
}

void power_rig_open(struct power_rig *rig, struct power_model model, bool can_read, uint64_t seed)
{
    *rig = (struct power_rig){.model = model, .can_read = can_read, .now = YK_HOUR};
    start_agent(rig, (struct yk_power_mark){0}, seed);
}

void power_rig_restart(struct power_rig *rig, bool is_boot)
{
    struct yk_power_mark mark = rig->machine.mark;

    if (is_boot) {
        yk_power_mark_boot(&mark, &rig->order, rig->now);
    }
    start_agent(rig, mark, rig->machine.rng.state);
}

void power_rig_set(struct power_rig *rig, enum yk_power power)
{
    rig->order.power = power;
    rig->order.stamp++;
    yk_power_set(&rig->machine, &rig->order, rig->now);
}

void power_rig_pair(struct power_rig *rig, bool is_paired)
{
    rig->order.is_paired = is_paired;
    rig->order.pairing++;
    yk_power_set(&rig->machine, &rig->order, rig->now);
}

void power_rig_press(struct power_rig *rig, bool is_on)
{
    if (rig->is_on != is_on) {
        rig->is_on = is_on;
        rig->has_input = false;
        rig->settled_at = rig->now + rig->model.transition;
    }
}

static enum yk_display_reading reading_of(const struct power_rig *rig)
{
    if (rig->model.is_mute || !rig->can_read) {
        return YK_READING_UNKNOWN;
    }
    if (rig->now < rig->settled_at) {
        return rig->is_on ? YK_READING_TURNING_ON : YK_READING_TURNING_OFF;
    }
    return rig->is_on ? YK_READING_ON : YK_READING_OFF;
}

static bool is_sleeping(const struct power_rig *rig)
{
    return rig->model.sleeps && !rig->is_on && rig->now >= rig->settled_at;
}

static struct yk_display_result respond(struct power_rig *rig, enum yk_display_request request)
{
    struct yk_display_result result = {.fault = rig->model.broken};
    bool is_ready = rig->now >= rig->settled_at && (!is_sleeping(rig) || request == YK_REQUEST_ON);

    if (result.fault != YK_FAULT_NONE) {
        return result;
    }
    if (rig->model.queues) {
        return (struct yk_display_result){.is_accepted = true, .is_queued = true};
    }
    if (is_ready && (request == YK_REQUEST_ON || request == YK_REQUEST_OFF)) {
        result.is_accepted = true;
        power_rig_press(rig, rig->model.ignores ? rig->is_on : request == YK_REQUEST_ON);
    } else if (is_ready && request == YK_REQUEST_SELECT && rig->is_on) {
        result.is_accepted = rig->has_input = !rig->model.refuses_input;
        rig->route = POWER_OUR_INPUT;
        result.fault = rig->has_input ? YK_FAULT_NONE : YK_FAULT_DISPLAY_NOT_SWITCHED;
    }
    if (rig->model.deaf != YK_FAULT_NONE) {
        result.is_accepted &= request != YK_REQUEST_SELECT;
        result.fault = rig->model.deaf;
    } else if (is_sleeping(rig)) {
        result.fault = YK_FAULT_DISPLAY_UNREACHABLE;
    } else {
        result.reading = reading_of(rig);
        result.is_input_unverified = rig->model.is_cec;
        result.is_on_other_input = rig->route != POWER_OUR_INPUT;
        result.is_on_own_source = rig->route == POWER_OWN_SOURCE;
    }
    return result;
}

static void step(struct power_rig *rig)
{
    enum yk_display_request request;

    if (rig->pending != YK_REQUEST_NONE && rig->now >= rig->answer_at) {
        struct yk_display_result result = respond(rig, rig->pending);

        rig->pending = YK_REQUEST_NONE;
        if (result.is_accepted) {
            rig->accepted_at = rig->now;
        } else if (result.fault == YK_FAULT_DISPLAY_UNREACHABLE) {
            rig->unreached_at = rig->now;
        }
        yk_power_done(&rig->machine, &result, rig->now);
    }
    request = yk_power_next(&rig->machine, rig->now);
    if (request != YK_REQUEST_NONE) {
        assert(rig->pending == YK_REQUEST_NONE);
        if (rig->watch != NULL) {
            rig->watch(rig, request);
        }
        rig->pending = request;
        rig->answer_at = rig->now + rig->model.latency;
        rig->counts[request]++;
        rig->last_at[request] = rig->now;
    }
}

void power_rig_run(struct power_rig *rig, yk_time duration)
{
    yk_time until = rig->now + duration;

    for (unsigned at_once = 0;;) {
        yk_time due = yk_power_deadline(&rig->machine);

        if (rig->pending != YK_REQUEST_NONE && rig->answer_at < due) {
            due = rig->answer_at;
        }
        if (due > until) {
            rig->now = until;
            return;
        }
        at_once = due > rig->now ? 0 : at_once + 1;
        assert(at_once < STEPS_AT_ONCE_MAX); /* the machine must not spin */
        rig->now = due > rig->now ? due : rig->now;
        step(rig);
    }
}

unsigned power_rig_commands(const struct power_rig *rig)
{
    return rig->counts[YK_REQUEST_ON] + rig->counts[YK_REQUEST_OFF] +
           rig->counts[YK_REQUEST_SELECT];
}

#include "drivers/igmp/failover.h"

#include <assert.h>

#include "core/wire/times.h"

static yk_time doubled(yk_time wait)
{
    return yk_time_clamp(2 * wait, YK_FAILOVER_DELAY, YK_FAILOVER_WAIT_MAX);
}

static void enter(struct yk_failover *failover, enum yk_failover_phase phase, yk_time now)
{
    failover->phase = phase;
    failover->since = now;
    failover->picture_at = failover->steady_since = failover->first_arrival = 0;
    failover->is_showing = failover->is_showing && phase != YK_FAILOVER_SOURCE;
}

static yk_time missing_for(const struct yk_failover *failover, yk_time now)
{
    return now - (failover->picture_at != 0 ? failover->picture_at : failover->since);
}

/* Later attempts last longer, because some streams have few keyframes. */
static bool has_attempt_failed(const struct yk_failover *failover,
                               const struct yk_failover_input *input, yk_time wait, yk_time now)
{
    return input->is_unplayable ||
           now - failover->since >= yk_time_clamp(wait, YK_FAILOVER_DELAY, YK_FAILOVER_ATTEMPT_MAX);
}

static void step_source(struct yk_failover *failover, const struct yk_failover_input *input,
                        yk_time now)
{
    yk_time missing = missing_for(failover, now);

    if (failover->picture_at != 0 && missing < YK_FAILOVER_JOIN) {
        failover->retry_wait = 0;
        failover->has_failed = false;
    }
    if (missing < YK_FAILOVER_DELAY || missing < failover->retry_wait) {
        return;
    }
    if (!input->fallback_arrives) {
        failover->has_failed = true;
        return;
    }
    failover->return_wait =
        now < failover->relapse_until ? doubled(failover->return_wait) : YK_FAILOVER_DELAY;
    failover->is_showing = failover->retry_wait == 0;
    enter(failover, YK_FAILOVER_FALLBACK, now);
}

/* A slide show has long gaps between its datagrams, so it is tried after the longest wait. */
static bool is_source_back(struct yk_failover *failover, bool arrives, yk_time now)
{
    if (!arrives) {
        failover->steady_since = 0;
        return false;
    }
    failover->steady_since = failover->steady_since != 0 ? failover->steady_since : now;
    failover->first_arrival = failover->first_arrival != 0 ? failover->first_arrival : now;
    return now - failover->steady_since >= failover->return_wait ||
           now - failover->first_arrival >= YK_FAILOVER_WAIT_MAX;
}

static void step_fallback(struct yk_failover *failover, const struct yk_failover_input *input,
                          yk_time now)
{
    bool has_picture = failover->picture_at != 0;

    if (has_picture) {
        failover->is_showing = true;
        failover->has_failed = false;
    }
    if (has_picture && failover->picture_at - failover->since >= YK_FAILOVER_STABLE) {
        failover->retry_wait = 0;
    }
    if (has_picture ? missing_for(failover, now) >= YK_FAILOVER_DELAY
                    : has_attempt_failed(failover, input, failover->retry_wait, now)) {
        failover->retry_wait = doubled(failover->retry_wait);
        failover->has_failed = true;
        enter(failover, YK_FAILOVER_SOURCE, now);
    } else if (is_source_back(failover, input->source_arrives, now) &&
               (has_picture || failover->return_wait == 0)) {
        enter(failover, YK_FAILOVER_TRIAL, now);
    }
}

static void step_trial(struct yk_failover *failover, const struct yk_failover_input *input,
                       yk_time now)
{
    if (failover->picture_at != 0) {
        failover->relapse_until = now + YK_FAILOVER_STABLE;
        failover->retry_wait = 0;
        failover->has_failed = false;
        enter(failover, YK_FAILOVER_SOURCE, now);
    } else if (has_attempt_failed(failover, input, failover->return_wait, now)) {
        failover->return_wait = doubled(failover->return_wait);
        enter(failover, YK_FAILOVER_FALLBACK, now);
    }
}

void yk_failover_reset(struct yk_failover *failover, yk_time now)
{
    *failover = (struct yk_failover){.phase = YK_FAILOVER_SOURCE, .since = now};
}

/* The fallback stays until the new source sends, and that is then tried at once. */
void yk_failover_source_changed(struct yk_failover *failover, yk_time now)
{
    failover->return_wait = failover->relapse_until = 0;
    if (failover->phase == YK_FAILOVER_SOURCE) {
        yk_failover_reset(failover, now);
    } else if (failover->phase == YK_FAILOVER_TRIAL) {
        enter(failover, YK_FAILOVER_FALLBACK, now);
    }
}

void yk_failover_step(struct yk_failover *failover, const struct yk_failover_input *input,
                      yk_time now)
{
    assert(now != 0 && now >= failover->since && now >= input->picture_at);
    if (!input->has_fallback) {
        yk_failover_reset(failover, now);
        return;
    }
    if (input->picture_at >= failover->since && input->picture_at > failover->picture_at) {
        failover->picture_at = input->picture_at;
    }
    switch (failover->phase) {
    case YK_FAILOVER_SOURCE:
        step_source(failover, input, now);
        break;
    case YK_FAILOVER_FALLBACK:
        step_fallback(failover, input, now);
        break;
    case YK_FAILOVER_TRIAL:
        step_trial(failover, input, now);
        break;
    }
    failover->wants_fallback = failover->phase != YK_FAILOVER_SOURCE || failover->has_failed ||
                               missing_for(failover, now) >= YK_FAILOVER_JOIN;
}

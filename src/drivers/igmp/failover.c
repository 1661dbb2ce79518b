#include "drivers/igmp/failover.h"

#include <assert.h>

#include "core/wire/times.h"

#define DECODING_TIME (2 * YK_SECOND)  /* from a keyframe to the report of its picture */
#define RARE_KEYFRAMES (6 * YK_SECOND) /* apart; yoke's encoder makes one every 5 s */
#define RESUMED_AFTER YK_SECOND        /* of a phase; earlier datagrams show no interruption */

static yk_time doubled(yk_time wait)
{
    return yk_time_clamp(2 * wait, YK_FAILOVER_DELAY, YK_FAILOVER_WAIT_MAX);
}

static void enter(struct yk_failover *failover, enum yk_failover_phase phase, yk_time now)
{
    failover->phase = phase;
    failover->since = now;
    failover->picture_at = failover->steady_since = failover->first_arrival = 0;
    failover->starting_at = 0;
    failover->is_showing = failover->is_showing && phase != YK_FAILOVER_SOURCE;
}

static yk_time missing_for(const struct yk_failover *failover, yk_time now)
{
    return now - (failover->picture_at != 0 ? failover->picture_at : failover->since);
}

static bool is_starting(const struct yk_failover *failover, yk_time now)
{
    return failover->starting_at != 0 && now - failover->starting_at < DECODING_TIME;
}

/* True while the player's stream may be healthy, and only lacks a keyframe. */
static bool awaits_keyframe(const struct yk_failover *failover, yk_time now)
{
    yk_time known = failover->phase == YK_FAILOVER_FALLBACK ? 0 : failover->key_interval;

    return is_starting(failover, now) &&
           missing_for(failover, now) <
               yk_time_clamp(known, YK_KEY_INTERVAL_MAX, YK_FAILOVER_WAIT_MAX) + YK_FAILOVER_DELAY;
}

static bool is_picture_lost(const struct yk_failover *failover, yk_time now)
{
    return missing_for(failover, now) >= YK_FAILOVER_DELAY && !awaits_keyframe(failover, now);
}

/* Later attempts last longer, because some streams have few datagrams. */
static bool has_attempt_failed(const struct yk_failover *failover,
                               const struct yk_failover_input *input, yk_time wait, yk_time now)
{
    return input->reception == YK_RECEPTION_UNPLAYABLE ||
           (is_picture_lost(failover, now) &&
            (now - failover->since >= wait || now - failover->since >= YK_FAILOVER_ATTEMPT_MAX));
}

static bool has_rare_keyframes(const struct yk_failover *failover)
{
    return (failover->key_interval != 0 ? failover->key_interval
                                        : failover->picture_at - failover->since) > RARE_KEYFRAMES;
}

/* How long the source, which has just failed, must send before it is tried. A sender that starts
 * begins with a keyframe, and the next one may be far off. A trial that waits for a keyframe in
 * vain freezes the fallback for long, so those are rare. */
static yk_time choose_return_wait(const struct yk_failover *failover, enum yk_reception reception,
                                  yk_time now)
{
    if (reception == YK_RECEPTION_STARTING) {
        return yk_time_clamp(2 * failover->return_wait, YK_FAILOVER_STABLE, YK_FAILOVER_WAIT_MAX);
    }
    if (failover->phase == YK_FAILOVER_TRIAL || now < failover->relapse_until) {
        return doubled(failover->return_wait);
    }
    return reception == YK_RECEPTION_SILENT &&
                   (failover->picture_at == 0 || has_rare_keyframes(failover))
               ? 0
               : YK_FAILOVER_DELAY;
}

static void step_source(struct yk_failover *failover, const struct yk_failover_input *input,
                        yk_time now)
{
    yk_time missing = missing_for(failover, now);
    bool is_due = input->is_off_hours && input->fallback_arrives;

    if (failover->picture_at != 0 && missing < YK_FAILOVER_JOIN) {
        failover->retry_wait = 0;
        failover->has_failed = false;
    }
    if (!(is_due || is_picture_lost(failover, now)) || missing < failover->retry_wait) {
        return;
    }
    if (!input->fallback_arrives) {
        failover->has_failed = true;
        return;
    }
    failover->return_wait = choose_return_wait(failover, input->reception, now);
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
    if (has_picture ? is_picture_lost(failover, now)
                    : has_attempt_failed(failover, input, failover->retry_wait, now)) {
        failover->retry_wait = doubled(failover->retry_wait);
        failover->has_failed = true;
        enter(failover, YK_FAILOVER_SOURCE, now);
    } else if (input->is_off_hours) {
        failover->return_wait = YK_MS; /* not 0, which would keep the black in the socket */
    } else if (is_source_back(failover, input->source_arrives, now) &&
               (has_picture || failover->return_wait == 0 ||
                failover->first_arrival - failover->since >= RESUMED_AFTER)) {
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
        failover->return_wait = choose_return_wait(failover, input->reception, now);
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
    failover->return_wait = failover->relapse_until = failover->key_interval = 0;
    failover->planned_until = 0;
    failover->is_planned = false;
    if (failover->phase == YK_FAILOVER_SOURCE) {
        bool had_fallback = failover->is_available || failover->has_failed;

        yk_failover_reset(failover, now);
        failover->is_available = had_fallback;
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
    if (input->is_off_hours) {
        failover->planned_until = now + YK_FAILOVER_DELAY;
    }
    if (input->picture_at >= failover->since && input->picture_at > failover->picture_at &&
        !(input->is_off_hours && failover->phase == YK_FAILOVER_SOURCE)) {
        failover->picture_at = input->picture_at;
    }
    if (input->reception == YK_RECEPTION_STARTING) {
        failover->starting_at = now;
    }
    if (failover->phase == YK_FAILOVER_SOURCE && input->key_interval != 0) {
        failover->key_interval = input->key_interval;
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
    failover->is_available = !failover->has_failed;
    failover->is_planned = failover->phase != YK_FAILOVER_SOURCE && now < failover->planned_until;
    failover->wants_fallback = failover->phase != YK_FAILOVER_SOURCE || failover->has_failed ||
                               input->is_off_hours ||
                               missing_for(failover, now) >= YK_FAILOVER_JOIN;
}

#include "tv_tuner/tuning.h"

#include <assert.h>

static void finish(struct yk_tuning *tuning, enum yk_tune_result result)
{
    tuning->phase = YK_TUNING_WATCHING;
    tuning->tuned.result = result;
}

void yk_tuning_order(struct yk_tuning *tuning, uint64_t stamp, const struct yk_tv_channel *channel,
                     yk_time until, yk_time now)
{
    tuning->phase = YK_TUNING_WAITING;
    tuning->wanted = *channel;
    tuning->until = until;
    tuning->ordered_at = now;
    tuning->tuned.stamp = stamp;
    tuning->tuned.result = YK_TUNE_TUNING;
    if (!yk_tv_channel_is_set(channel)) {
        finish(tuning, YK_TUNE_DONE);
    }
}

yk_time yk_tuning_deadline(const struct yk_tuning *tuning)
{
    if (tuning->in_flight != YK_TUNING_NOTHING) {
        return YK_TIME_NEVER;
    }
    return tuning->phase == YK_TUNING_WAITING ? 0
           : tuning->can_read                 ? tuning->read_at
                                              : YK_TIME_NEVER;
}

enum yk_tuning_request yk_tuning_next(struct yk_tuning *tuning, yk_time now)
{
    if (tuning->phase == YK_TUNING_WAITING && now >= tuning->until) {
        finish(tuning, YK_TUNE_LATE);
    }
    if (now < yk_tuning_deadline(tuning)) {
        return YK_TUNING_NOTHING;
    }
    tuning->in_flight = YK_TUNING_READ;
    if (tuning->phase == YK_TUNING_WAITING) {
        tuning->phase = YK_TUNING_SENT;
        tuning->sent = tuning->wanted;
        tuning->in_flight = YK_TUNING_TUNE;
    }
    return tuning->in_flight;
}

static void show(struct yk_tuning *tuning, struct yk_tuned seen)
{
    seen.stamp = tuning->tuned.stamp;
    seen.result = tuning->tuned.result;
    tuning->tuned = seen;
}

static void on_tuned(struct yk_tuning *tuning, enum yk_tune_result result, yk_time now)
{
    tuning->read_at = now;
    if (result == YK_TUNE_DONE && !tuning->can_read) {
        show(tuning, (struct yk_tuned){.channel = tuning->sent, .is_assumed = true});
    } else if (result == YK_TUNE_FAILED && !tuning->can_read) {
        show(tuning, (struct yk_tuned){0}); /* it may have got a part of the number */
    }
    if (tuning->phase == YK_TUNING_WAITING && result != YK_TUNE_UNREACHABLE) {
        tuning->until += now - tuning->ordered_at;
    }
    if (tuning->phase != YK_TUNING_SENT) {
        return; /* a newer order has come */
    }
    if (result == YK_TUNE_DONE && tuning->can_read) {
        tuning->phase = YK_TUNING_CONFIRMING;
        tuning->until = now + YK_TUNING_CONFIRM;
    } else {
        finish(tuning, result);
    }
}

/* One failed read changes nothing, because the next follows at once. */
static void on_read(struct yk_tuning *tuning, const struct yk_tv_answer *answer, yk_time now)
{
    bool is_read = answer->result == YK_TUNE_DONE, is_certain = is_read || tuning->has_missed;

    tuning->has_missed = !is_read;
    if (is_certain) {
        show(tuning, is_read ? answer->seen : (struct yk_tuned){0});
        tuning->warning = is_read                                 ? YK_FAULT_NONE
                          : answer->result == YK_TUNE_UNREACHABLE ? YK_FAULT_TUNER_UNREACHABLE
                                                                  : YK_FAULT_TUNER_FAILED;
    }
    if (tuning->phase == YK_TUNING_CONFIRMING) {
        if (is_read && yk_tv_channel_equal(&answer->seen.channel, &tuning->sent)) {
            finish(tuning, YK_TUNE_DONE);
        } else if (tuning->read_at >= tuning->until) { /* a slow read may have begun too early */
            finish(tuning, is_read ? YK_TUNE_FAILED : answer->result);
        }
    }
    tuning->read_at = now + (is_certain && tuning->phase != YK_TUNING_CONFIRMING ? YK_TUNING_POLL
                                                                                 : YK_TUNING_CHECK);
}

void yk_tuning_done(struct yk_tuning *tuning, const struct yk_tv_answer *answer, yk_time now)
{
    assert(tuning->in_flight != YK_TUNING_NOTHING && answer->result >= YK_TUNE_DONE);
    if (tuning->in_flight == YK_TUNING_TUNE) {
        on_tuned(tuning, answer->result, now);
    } else {
        on_read(tuning, answer, now);
    }
    tuning->in_flight = YK_TUNING_NOTHING;
}

#include "screen/decoder_guard.h"

#define STALL_MEMORY (600 * YK_SECOND)
#define HANG_MEMORY (24 * YK_HOUR)
/* A stream that needs so long for its first frame, as with intra refresh, stalls any decoder. */
#define SLOW_START (4 * YK_SECOND)

void yk_decoder_guard_switch(struct yk_decoder_guard *guard)
{
    guard->is_trial_doubtful = guard->mode == YK_DECODER_ON_TRIAL;
}

bool yk_decoder_guard_load(struct yk_decoder_guard *guard, yk_time now)
{
    guard->loaded_at = now;
    guard->has_stalled = false;
    guard->forces_software = guard->mode != YK_DECODER_TRUSTED;
    return guard->forces_software;
}

enum yk_playback_state yk_decoder_guard_cause(const struct yk_decoder_guard *guard,
                                              enum yk_playback_state usual)
{
    if (guard->mode == YK_DECODER_AVOIDED) {
        return YK_PLAYBACK_HUNG;
    }
    return guard->forces_software ? YK_PLAYBACK_UNKNOWN : usual;
}

static bool is_trial(const struct yk_decoder_guard *guard)
{
    return guard->mode == YK_DECODER_ON_TRIAL && guard->forces_software;
}

void yk_decoder_guard_see_motion(struct yk_decoder_guard *guard, bool is_in_hardware,
                                 yk_time first_frame_at)
{
    if (is_trial(guard)) {
        guard->is_trial_doubtful |= first_frame_at > guard->loaded_at + SLOW_START;
        guard->mode = guard->is_trial_doubtful ? YK_DECODER_TRUSTED : YK_DECODER_AVOIDED;
        guard->is_trial_doubtful = false;
    } else if (is_in_hardware) {
        guard->has_worked = true;
        guard->is_trial_doubtful = false;
    }
}

void yk_decoder_guard_see_stall(struct yk_decoder_guard *guard, bool may_be_in_hardware,
                                yk_time now)
{
    bool is_repeated = guard->stalled_at != 0 && now - guard->stalled_at < STALL_MEMORY;

    if (guard->has_stalled) {
        return;
    }
    guard->has_stalled = true;
    if (is_trial(guard)) {
        /* The stream is at fault, and may recover during the next trial. */
        guard->mode = YK_DECODER_TRUSTED;
        guard->is_trial_doubtful = true;
    } else if (may_be_in_hardware && !guard->forces_software) {
        /* A restart of the stream cures a single stall. */
        guard->mode = is_repeated || !guard->has_worked ? YK_DECODER_ON_TRIAL : YK_DECODER_TRUSTED;
        guard->stalled_at = now;
    }
}

bool yk_decoder_guard_see_hang(yk_time earlier[2], yk_time now)
{
    bool is_repeated = (earlier[0] != 0 && now - earlier[0] < STALL_MEMORY) ||
                       (earlier[1] != 0 && now - earlier[1] < HANG_MEMORY);

    earlier[1] = earlier[0];
    earlier[0] = now;
    return is_repeated;
}

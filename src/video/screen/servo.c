#include "screen/servo.h"

#include <float.h>
#include <math.h>

#include "base/clamp.h"
#include "screen/ts/pids.h"

#define IMMEDIATE_SPEED 100 /* mpv's maximum: no frame waits for its time */

/* Nobody sees small changes of speed, so video is corrected quickly. */
#define VIDEO_PERIOD (100 * YK_MS)
#define VIDEO_CORRECTION_S 0.25
#define VIDEO_CORRECTION_FRAMES 3 /* mpv has timed the next frame already */
#define VIDEO_SPEED_MIN 0.5
#define VIDEO_SPEED_MAX 3.0
#define VIDEO_EARLY_MAX_S 0.15

/* Audio changes its pitch. A change of speed also shifts the reported position, in proportion to
 * the sound card's buffers, so a faster correction would oscillate. */
#define AUDIO_PERIOD (250 * YK_MS)
#define AUDIO_CORRECTION_S 1.0
#define AUDIO_SPEED_CHANGE_MAX 0.01
#define AUDIO_ERROR_SLOW_S \
    0.04 /* beyond it, the change may be larger: the sender's clock is far off */
#define AUDIO_ERROR_MAX_S 0.08    /* a larger error is corrected by a jump */
#define AUDIO_ERROR_START_S 0.008 /* the same at the start, and after a jump */
#define AUDIO_TIMEOUT (600 * YK_MS)

#define CLOCK_STEP_S 0.004

#define SKIP_MIN_S 0.12
#define SKIP_SPEED_MAX 2.5
#define SKIP_MUTED_S 0.015       /* a shorter skip is less noticeable than a gap */
#define SETTLE_TIME (30 * YK_MS) /* until reports reflect a jump */
#define CHECK_PERIOD (100 * YK_MS)
#define JUMP_MAX_S 4.0 /* more than any hold; the lag is then measured again */
#define JUMPS_MAX 6
#define JUMP_PROGRESS 0.75 /* a jump that leaves less than this share of the lag does not count */
#define JUMP_RETRY (15 * YK_SECOND)

#define UNDERRUN_MEMORY (20 * YK_SECOND)
#define UNDERRUN_APART YK_SECOND /* one stall may cause several */
#define SLACK_MEMORY (300 * YK_SECOND)
#define SLACK_STEP_S 0.03
#define SLACK_MAX_S 0.3

static double seconds_of(yk_time time)
{
    return (double)time / YK_SECOND;
}

static yk_time time_of(double seconds)
{
    return (yk_time)(yk_clamp(seconds, 0, JUMP_MAX_S) * YK_SECOND);
}

static void measure_from(struct yk_servo *servo, enum yk_servo_phase phase, yk_time since)
{
    servo->phase = phase;
    servo->since = since;
    servo->least_lag = DBL_MAX;
}

static void wait_until(struct yk_servo *servo, yk_time until)
{
    servo->phase = YK_SERVO_WAITING;
    servo->until = until;
    servo->pace = (struct yk_pace){.speed = 1, .is_paused = true};
}

static void run_freely(struct yk_servo *servo)
{
    servo->pace = (struct yk_pace){.speed = IMMEDIATE_SPEED};
    measure_from(servo, YK_SERVO_FOLLOWING, 0);
}

void yk_servo_start(struct yk_servo *servo, bool is_immediate)
{
    servo->audio_at = 0;
    servo->jumps = 0;
    if (is_immediate) {
        run_freely(servo);
    } else {
        wait_until(servo, YK_TIME_NEVER);
    }
}

/* ---- corrections */

static void follow(struct yk_servo *servo, double speed, yk_time now)
{
    servo->pace = (struct yk_pace){.speed = speed};
    measure_from(servo, YK_SERVO_FOLLOWING, now);
}

static void correct_video(struct yk_servo *servo, double lag, double frame_interval, yk_time now)
{
    double time = yk_clamp(VIDEO_CORRECTION_FRAMES * frame_interval, VIDEO_CORRECTION_S, DBL_MAX);

    if (lag < -VIDEO_EARLY_MAX_S - frame_interval) {
        wait_until(servo, now + time_of(-lag));
    } else {
        follow(servo, yk_clamp(1 + lag / time, VIDEO_SPEED_MIN, VIDEO_SPEED_MAX), now);
    }
}

static void skip(struct yk_servo *servo, double lag, yk_time now)
{
    double time = yk_clamp(lag / (SKIP_SPEED_MAX - 1), SKIP_MIN_S, DBL_MAX);

    servo->phase = YK_SERVO_SKIPPING;
    servo->until = now + time_of(time);
    servo->pace.speed = 1 + lag / time;
    servo->pace.is_muted |= lag > SKIP_MUTED_S;
}

static double audio_speed(double lag)
{
    double error = yk_clamp(fabs(lag), 0, AUDIO_ERROR_MAX_S);
    double change = yk_clamp(error / AUDIO_CORRECTION_S, 0, AUDIO_SPEED_CHANGE_MAX) +
                    yk_clamp(error - AUDIO_ERROR_SLOW_S, 0, DBL_MAX) / AUDIO_CORRECTION_S / 2;

    return lag < 0 ? 1 - change : 1 + change;
}

/* A host that cannot keep up is better off late than muted. A skip does not speed up the audio that
 * is buffered already, so a sound card with a long buffer needs many. */
static void correct_audio(struct yk_servo *servo, double lag, yk_time now)
{
    double limit = servo->phase == YK_SERVO_CHECKING ? AUDIO_ERROR_START_S : AUDIO_ERROR_MAX_S;

    if (fabs(lag) <= limit || fabs(lag) < JUMP_PROGRESS * servo->jump_lag) {
        servo->jumps = 0;
    }
    if (servo->jumps == JUMPS_MAX) {
        servo->may_jump_at = now + JUMP_RETRY;
    }
    if (fabs(lag) <= limit || now < servo->may_jump_at) {
        servo->jumps = 0;
        follow(servo, audio_speed(lag), now);
        return;
    }
    servo->jumps++;
    servo->jump_lag = fabs(lag);
    if (lag < 0) {
        wait_until(servo, now + time_of(-lag));
    } else {
        skip(servo, lag, now);
    }
}

/* ---- samples */

/* Returns false until the period has ended. The least lag is that of the promptest report. */
static bool measure(struct yk_servo *servo, const struct yk_servo_sample *sample, double *lag,
                    yk_time now)
{
    yk_time period = servo->phase == YK_SERVO_CHECKING ? CHECK_PERIOD
                     : sample->is_audio                ? AUDIO_PERIOD
                                                       : VIDEO_PERIOD;
    double gained = (servo->pace.speed - 1) * seconds_of(now - servo->since);
    double available = sample->backlog > 0 ? sample->backlog : 0;

    if (sample->lag - servo->slack + gained < servo->least_lag) {
        servo->least_lag = sample->lag - servo->slack + gained;
    }
    /* The player cannot catch up with data that has not arrived. */
    *lag = servo->least_lag - gained < available ? servo->least_lag - gained : available;
    return now - servo->since >= period;
}

void yk_servo_see(struct yk_servo *servo, const struct yk_servo_sample *sample, yk_time now)
{
    double lag;

    if (sample->is_immediate) {
        run_freely(servo);
        return;
    }
    if (servo->pace.speed == IMMEDIATE_SPEED) {
        follow(servo, 1, now);
    }
    if (servo->phase == YK_SERVO_WAITING && servo->until == YK_TIME_NEVER && !sample->is_audio) {
        servo->until = now + time_of(servo->slack - sample->lag);
    }
    if (sample->is_audio && servo->audio_at == 0 && servo->phase == YK_SERVO_FOLLOWING) {
        servo->pace.speed = 1; /* the audio has started after the video */
        measure_from(servo, YK_SERVO_CHECKING, now + SETTLE_TIME);
    }
    servo->audio_at = sample->is_audio ? now : servo->audio_at;
    if (servo->phase == YK_SERVO_WAITING || servo->phase == YK_SERVO_SKIPPING ||
        now < servo->since ||
        (!sample->is_audio && servo->audio_at != 0 && now - servo->audio_at < AUDIO_TIMEOUT) ||
        !measure(servo, sample, &lag, now)) {
        return;
    }
    if (sample->is_audio) {
        correct_audio(servo, lag, now);
    } else {
        correct_video(servo, lag, sample->frame_interval, now);
    }
}

/* The clock steps when a busy sender catches up. Tiles without audio follow at once, so one with
 * audio must not take seconds. */
void yk_servo_see_clock(struct yk_servo *servo, double due, yk_time now)
{
    double offset = due - seconds_of(now);
    bool is_measuring = servo->phase == YK_SERVO_FOLLOWING ||
                        (servo->phase == YK_SERVO_CHECKING && now >= servo->since);

    if (!servo->is_tile || fabs(yk_timestamp_diff(offset, servo->clock_offset)) <= CLOCK_STEP_S) {
        return;
    }
    servo->clock_offset = offset;
    if (servo->audio_at != 0 && is_measuring) {
        servo->pace.speed = 1;
        measure_from(servo, YK_SERVO_CHECKING, now);
    }
}

/* One underrun may be a stall. Repeated ones mean that this host needs more time than the hold. */
void yk_servo_underrun(struct yk_servo *servo, yk_time now)
{
    if (servo->underrun_at != 0 && now - servo->underrun_at < UNDERRUN_APART) {
        return;
    }
    if (!servo->is_tile && servo->underrun_at != 0 && now - servo->underrun_at < UNDERRUN_MEMORY) {
        servo->slack = yk_clamp(servo->slack + SLACK_STEP_S, 0, SLACK_MAX_S);
    }
    servo->underrun_at = now;
    if (servo->phase == YK_SERVO_FOLLOWING) {
        servo->pace.speed = 1;
        measure_from(servo, YK_SERVO_CHECKING, now + CHECK_PERIOD);
    }
}

yk_time yk_servo_deadline(const struct yk_servo *servo)
{
    return servo->pace.speed != 0 &&
                   (servo->phase == YK_SERVO_WAITING || servo->phase == YK_SERVO_SKIPPING)
               ? servo->until
               : YK_TIME_NEVER;
}

void yk_servo_tick(struct yk_servo *servo, yk_time now)
{
    if (now - servo->underrun_at > SLACK_MEMORY) {
        servo->slack = 0;
    }
    if (now >= yk_servo_deadline(servo)) {
        servo->pace.speed = 1;
        servo->pace.is_paused = false;
        measure_from(servo, YK_SERVO_CHECKING, now + SETTLE_TIME);
    }
}

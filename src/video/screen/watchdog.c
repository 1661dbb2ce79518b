#include "screen/watchdog.h"

#include <math.h>

#include "base/clamp.h"

#define STEP_MAX_S 0.3 /* of a longer step, the rest was a stall of this host */
#define STUCK_S 4.0    /* doubles with each failure: intra refresh can take long */
#define STUCK_FRAMES 8
#define STALLED_S 1.0
#define ASLEEP_S 0.4 /* Xorg takes one frame a second for an output that is off */
#define FAILURES_MAX 3
#define AUDIO_IDLE_S 0.9
#define AUDIO_START_S 0.5
#define AUDIO_START_DECODED_S 2.5 /* the track is good, so the host or its sound card is slow */
#define PIPELINE_FRAMES 4         /* that demuxer, parser and decoder hold back */

#define BACKLOG_MAX_S 1.5       /* playing faster would take too long */
#define LIVE_BACKLOG_MAX_S 0.15 /* without a hold, late frames are no use */
#define BACKLOG_SEEN_MAX_S 3.0
#define SMOOTHING 8 /* values */
#define SETTLING_S 3.0

/* A new stream resets what grows in the libraries. They count frames in 31 bits, which lasts 62 days
 * for the shortest audio frames, and mpv 0.40 keeps every caption. */
#define AGE_MAX_S (30 * 86400.0)
#define CAPTIONED_AGE_MAX_S 86400.0

#define BUSY_S 0.5
#define SLOW_PERIOD_S 2.5
#define SLOW_PERIODS 2 /* one may be a stall */
#define SLOW_RATE 0.95
#define SLOW_DROPS 0.3      /* of the frames */
#define DISPLAY_RATE_MIN 24 /* of a TV; assumed while mpv does not know the rate */
#define SLOW_MEMORY (20 * YK_SECOND)

void yk_watchdog_next_stream(struct yk_watchdog *watchdog)
{
    watchdog->failures += watchdog->stream.is_stuck && watchdog->failures < FAILURES_MAX;
    watchdog->stream = (struct yk_watched_stream){0};
}

static void discard_evidence(struct yk_watchdog *watchdog)
{
    watchdog->slow_periods = watchdog->dropping_periods = 0;
    watchdog->busy = watchdog->played = watchdog->watched = watchdog->dropped = watchdog->late = 0;
}

static void check_video(struct yk_watchdog *watchdog, const struct yk_supply *supply,
                        const struct yk_progress *progress, double step)
{
    struct yk_watched_stream *stream = &watchdog->stream;
    bool has_moved = progress->is_playing && progress->video != stream->progress.video;

    if (has_moved) {
        watchdog->failures = 0;
    }
    /* A slow decoder would have had nothing to drop after such a pause. */
    if (stream->video_idle > ASLEEP_S && progress->dropped > stream->progress.dropped) {
        discard_evidence(watchdog);
    }
    if (has_moved || stream->frames == 0) {
        stream->frames = supply->frames;
        stream->video_idle = 0;
    } else if (supply->frames - stream->frames >= STUCK_FRAMES) {
        stream->video_idle += step;
    }
    stream->is_stuck = stream->video_idle > STUCK_S * (1u << watchdog->failures);
}

/* Returns true when audio arrives but does not play. */
static bool check_audio(struct yk_watched_stream *stream, const struct yk_supply *supply,
                        const struct yk_progress *progress, double step)
{
    bool has_moved = progress->audio != stream->progress.audio;
    bool is_due = supply->has_audio && progress->uses_audio && progress->has_frame;
    double start = (progress->has_samples ? AUDIO_START_DECODED_S : AUDIO_START_S) +
                   fabs(supply->audio_lag) + PIPELINE_FRAMES * supply->frame_interval;

    /* A track that is selected again, after its device has failed, needs time to start. */
    stream->has_audio_moved = progress->uses_audio && (stream->has_audio_moved || has_moved);
    stream->audio_idle = is_due && !has_moved ? stream->audio_idle + step : 0;
    return stream->audio_idle > AUDIO_IDLE_S + (stream->has_audio_moved ? 0 : start);
}

/* Video that waits for its audio, or for its time, is not a backlog. */
static double measure_backlog(const struct yk_supply *supply, const struct yk_progress *progress)
{
    double video = yk_timestamp_diff(supply->video_end, progress->video);
    double audio = yk_timestamp_diff(supply->audio_end, progress->video);
    double ready = supply->has_audio && progress->uses_audio && audio < video ? audio : video;
    double due = yk_timestamp_diff(supply->due, progress->video);

    ready -= PIPELINE_FRAMES * supply->frame_interval;
    return yk_clamp(supply->is_timed && due < ready ? due : ready, -BACKLOG_SEEN_MAX_S,
                    BACKLOG_SEEN_MAX_S);
}

/* A fast sender causes a backlog, too, but then the player keeps real time. */
static void check_pace(struct yk_watchdog *watchdog, double played, yk_time now)
{
    watchdog->busy += (double)(now - watchdog->checked_at) / YK_SECOND;
    watchdog->played += fabs(played);
    if (watchdog->busy < SLOW_PERIOD_S) {
        return;
    }
    if (watchdog->played == 0 || watchdog->played >= SLOW_RATE * watchdog->busy) {
        watchdog->slow_periods = 0;
    } else if (++watchdog->slow_periods >= SLOW_PERIODS) {
        watchdog->slow_until = now + SLOW_MEMORY;
    }
    watchdog->busy = watchdog->played = 0;
}

/* A host that decodes in time but draws too slowly has no backlog. A display with a lower rate than
 * the stream's is no fault. */
static void check_drops(struct yk_watchdog *watchdog, const struct yk_progress *progress,
                        double step, yk_time now)
{
    uint64_t before = watchdog->stream.progress.dropped;
    double rate = progress->decoded_rate;
    double display_rate = progress->display_rate > 0 ? progress->display_rate : DISPLAY_RATE_MIN;
    double surplus = yk_clamp(rate - display_rate, 0, rate);

    watchdog->watched += step;
    watchdog->dropped +=
        (progress->dropped > before ? (double)(progress->dropped - before) : 0) - surplus * step;
    if (watchdog->watched < SLOW_PERIOD_S) {
        return;
    }
    if (rate == 0 || watchdog->dropped <= SLOW_DROPS * (rate - surplus) * watchdog->watched) {
        watchdog->dropping_periods = 0;
    } else if (++watchdog->dropping_periods >= SLOW_PERIODS) {
        watchdog->slow_until = now + SLOW_MEMORY;
    }
    watchdog->watched = watchdog->dropped = 0;
}

static void check_backlog(struct yk_watchdog *watchdog, const struct yk_supply *supply,
                          const struct yk_progress *progress, yk_time now)
{
    struct yk_watched_stream *stream = &watchdog->stream;
    double backlog = measure_backlog(supply, progress);

    if (stream->is_busy && backlog > BUSY_S && stream->audio_idle == 0) {
        check_pace(watchdog, progress->video - stream->progress.video, now);
    } else if (stream->age * YK_SECOND > SLOW_MEMORY && backlog < BUSY_S) {
        watchdog->busy = watchdog->played = 0; /* unrelated stalls must not add up */
        watchdog->slow_periods = 0;
    }
    stream->is_busy = backlog > BUSY_S;
    stream->backlog += (backlog - stream->backlog) / (stream->progress.is_playing ? SMOOTHING : 1);
}

/* A host may keep real time on average, and still be behind for most of it. */
static void check_live_delay(struct yk_watchdog *watchdog, double step, yk_time now)
{
    bool is_late = watchdog->stream.backlog > LIVE_BACKLOG_MAX_S;

    watchdog->late = yk_clamp(watchdog->late + (is_late ? step : -step / 4), 0, SLOW_PERIOD_S);
    if (watchdog->late >= SLOW_PERIOD_S) {
        watchdog->slow_until = now + SLOW_MEMORY;
    }
}

struct yk_recovery yk_watchdog_check(struct yk_watchdog *watchdog, const struct yk_supply *supply,
                                     const struct yk_progress *progress, yk_time now)
{
    struct yk_watched_stream *stream = &watchdog->stream;
    double step = yk_clamp((double)(supply->flow - watchdog->flow) / YK_SECOND, 0, STEP_MAX_S);
    struct yk_recovery recovery = {0};
    bool is_late;

    if (supply->is_open && !progress->is_paused) {
        check_video(watchdog, supply, progress, step);
        recovery.reject_audio = check_audio(stream, supply, progress, step);
        if (progress->is_playing && step > 0) {
            stream->age += step;
            check_backlog(watchdog, supply, progress, now);
            check_drops(watchdog, progress, step, now);
        }
        is_late = stream->age > SETTLING_S &&
                  stream->backlog > (supply->is_immediate ? LIVE_BACKLOG_MAX_S : BACKLOG_MAX_S);
        if (supply->is_immediate) {
            check_live_delay(watchdog, step, now);
        }
        recovery.restart = stream->is_stuck || is_late ||
                           stream->age > (progress->has_captions ? CAPTIONED_AGE_MAX_S : AGE_MAX_S);
        recovery.is_stalled = stream->is_stuck || (is_late && stream->video_idle > STALLED_S &&
                                                   stream->audio_idle == 0);
        stream->progress = *progress;
    }
    watchdog->flow = supply->flow;
    watchdog->checked_at = now;
    return recovery;
}

bool yk_watchdog_is_slow(const struct yk_watchdog *watchdog, yk_time now)
{
    return now < watchdog->slow_until;
}

void yk_watchdog_forget_slowness(struct yk_watchdog *watchdog)
{
    watchdog->slow_until = 0;
    discard_evidence(watchdog);
}

bool yk_watchdog_is_undecodable(const struct yk_watchdog *watchdog, bool has_errors)
{
    return !watchdog->stream.progress.has_frame &&
           watchdog->failures + watchdog->stream.is_stuck >= (has_errors ? 1 : 2);
}

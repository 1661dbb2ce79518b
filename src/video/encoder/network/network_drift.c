#include "encoder/network/network_drift.h"

#include <stdlib.h>
#include <sys/param.h>

#define SECOND INT64_C(1000000)
#define EXCESS_MAX SECOND
#define DRIFT_PERIOD (3 * SECOND)
#define DRIFT_IGNORED (SECOND / 10)
#define REFERENCE_PERIOD 2 /* the first may have the server's backlog */
#define DELAY_MAX SECOND   /* by which a sender's video can fall behind its audio */
#define FRAMES_HELD 6      /* at most, by its encoder and for B-frames */
#define JUMP_MIN (SECOND / 20)
#define CREEP_MAX (2 * DRIFT_PERIOD / 500) /* corrects 0.2 % */

static int64_t clamp(int64_t value, int64_t limit)
{
    return MIN(MAX(value, -limit), limit);
}

/* How far both ends of a range have moved in the same direction, beyond `ignored`. */
static int64_t common_shift(int64_t low, int64_t high, int64_t ignored)
{
    return MAX(MIN(low, high) - ignored, 0) + MIN(MAX(low, high) + ignored, 0);
}

/* A late packet or a low frame rate moves one end of the lead's range. Drift moves both, but so does
 * a lasting delay of the video. Only drift creeps, or outgrows any such delay. */
static int64_t find_excess(const struct yk_audio_drift *drift)
{
    int64_t low = drift->lead.low - drift->reference.low;
    int64_t high = drift->lead.high - drift->reference.high;
    int64_t excess = common_shift(low + drift->correction, high + drift->correction, DRIFT_IGNORED);
    int64_t held = FRAMES_HELD * (MAX(drift->lead.longest, drift->reference.longest) -
                                  MIN(drift->lead.shortest, drift->reference.shortest));

    if (MAX(llabs(low), llabs(high)) <= DRIFT_IGNORED) {
        return clamp(drift->correction, EXCESS_MAX); /* what was corrected was only a delay */
    }
    if (common_shift(low, high, MAX(DELAY_MAX, held)) != 0) {
        return clamp(excess, EXCESS_MAX);
    }
    return llabs(excess) < JUMP_MIN ? clamp(excess, CREEP_MAX) : 0;
}

void yk_drift_note(struct yk_audio_drift *drift, const struct yk_times *audio,
                   const struct yk_network_timeline *timeline)
{
    /* The parser holds each frame until the next one begins. */
    int64_t video = timeline->video.dts + timeline->video.step;
    int64_t lead = audio->pts - drift->correction - video;

    if (video >= drift->period_end) {
        if (drift->periods++ <= REFERENCE_PERIOD) {
            drift->reference = drift->lead;
        }
        drift->excess = find_excess(drift);
        drift->period_end = video + DRIFT_PERIOD;
        drift->lead = (struct yk_audio_lead){.low = lead, .high = lead, .shortest = INT64_MAX};
    }
    drift->lead.low = MIN(drift->lead.low, lead);
    drift->lead.high = MAX(drift->lead.high, lead);
    drift->lead.shortest = MIN(drift->lead.shortest, timeline->video.delta);
    drift->lead.longest = MAX(drift->lead.longest, timeline->video.delta);
    drift->correction -= drift->excess * audio->duration / (2 * DRIFT_PERIOD);
}

#include "encoder/network/network_drift.h"

#include <sys/param.h>

#define SECOND INT64_C(1000000)
#define EXCESS_MAX SECOND
#define DRIFT_PERIOD (3 * SECOND)
#define DRIFT_IGNORED (SECOND / 10)
#define REFERENCE_PERIOD 2 /* the first may have the server's backlog */

/* A late packet or a low frame rate moves one end of the lead's range. Only drift moves both. */
void yk_drift_note(struct yk_audio_drift *drift, const struct yk_times *audio, int64_t video)
{
    int64_t lead = audio->pts - video;

    if (video >= drift->period_end) {
        if (drift->periods++ <= REFERENCE_PERIOD) {
            drift->reference = drift->lead;
        }
        int64_t low = drift->lead.low - drift->reference.low;
        int64_t high = drift->lead.high - drift->reference.high;
        int64_t excess =
            MAX(MIN(low, high) - DRIFT_IGNORED, 0) + MIN(MAX(low, high) + DRIFT_IGNORED, 0);

        drift->excess = MIN(MAX(excess, -EXCESS_MAX), EXCESS_MAX);
        drift->period_end = video + DRIFT_PERIOD;
        drift->lead.low = drift->lead.high = lead;
    }
    drift->lead.low = MIN(drift->lead.low, lead);
    drift->lead.high = MAX(drift->lead.high, lead);
    drift->correction -= drift->excess * audio->duration / (2 * DRIFT_PERIOD);
}

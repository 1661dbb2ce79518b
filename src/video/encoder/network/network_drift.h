/* network_drift.h - keeps audio that has its own clock at its first distance from the video. Pure;
 * all times are microseconds. */
#pragma once

#include "encoder/network/network_timeline.h"

/* Zero it for each connection. */
struct yk_audio_drift {
    int64_t correction; /* to add to the audio's input times */
    int64_t excess;     /* the drift that is being corrected */
    int64_t periods, period_end;
    struct yk_audio_lead {
        int64_t low, high;
        int64_t shortest, longest; /* interval between two frames */
    } lead, reference; /* of the uncorrected audio over the video: now, and in an early period */
};

/* Takes the times that the timeline has given to a corrected audio packet. */
void yk_drift_note(struct yk_audio_drift *drift, const struct yk_times *audio,
                   const struct yk_network_timeline *timeline);

/* network_drift.h - keeps audio that has its own clock at its first distance from the video. Pure;
 * all times are microseconds. */
#pragma once

#include "encoder/network/network_timeline.h"

/* Zero it for each connection. */
struct yk_audio_drift {
    int64_t correction; /* to add to the audio's input times */
    int64_t excess;     /* the drift that is being corrected */
    int64_t periods, period_end;
    struct {
        int64_t low, high;
    } lead, reference; /* of the audio over the video: in this period, and in an early one */
};

/* Takes an audio packet's times on the timeline, and the video's last dts. */
void yk_drift_note(struct yk_audio_drift *drift, const struct yk_times *audio, int64_t video);

/* network_subtitles.h - places the DVB subtitles of a network source on the timeline of its video.
 * For the thread that reads the network. */
#pragma once

#include "encoder/cues.h"
#include "encoder/network/network_timeline.h"
#include "encoder/network/network_upstream.h"
#include "encoder/subtitle_tracks.h"

/* Starts zeroed. */
struct yk_network_subtitles {
    struct yk_cues waiting; /* by the input's time and stream index */
    struct yk_dvb_tracks tracks;
    bool is_started;
    int64_t began_at; /* when the current content began, on the timeline */
    int64_t offset;   /* of the timeline at the last frame */
};

/* Takes a packet of any track other than the chosen video and audio. */
void yk_network_subtitles_add(struct yk_network_subtitles *subtitles,
                              const struct yk_network_timeline *timeline, const AVStream *stream,
                              const AVPacket *packet);
/* Passes on what is due at a frame of `video` that the timeline has just placed at `pts`. */
void yk_network_subtitles_follow(struct yk_network_subtitles *subtitles,
                                 const struct yk_network_timeline *timeline,
                                 const struct yk_upstream *input, const AVStream *video,
                                 int64_t pts);
void yk_network_subtitles_disconnect(struct yk_network_subtitles *subtitles);

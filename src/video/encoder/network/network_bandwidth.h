/* network_bandwidth.h - reacts to a slow connection: it warns, and changes the HLS variant. A change
 * takes a new connection, which resumes after the last frame of the old one. Lasts across
 * connections. Times are microseconds. */
#pragma once

#include "encoder/network/network_ladder.h"
#include "encoder/network/network_pace.h"
#include "encoder/network/network_select.h"
#include "encoder/network/network_upstream.h"

/* Initialize it with the input alone. */
struct yk_bandwidth {
    const struct yk_upstream *input;
    bool is_switching; /* until the next connection has resumed */
    /* private */
    struct yk_network_pace pace;
    struct yk_ladder ladder;
    enum yk_network_cause warning;
    bool may_step_up;     /* false: not before an on-demand stream starts again */
    int64_t counted_wait; /* of input->wait */
    int64_t last_pts;     /* the highest recent one in the input */
    int64_t position;     /* in an on-demand stream */
};

/* A time in ticks of MPEG-TS, modulo their wrap. Only these compare across connections, because
 * libavformat adds a period to the timestamps of a connection that has seen a wrap. */
int64_t yk_wrapped_ticks(int64_t time);
/* Call this once a connection is open. Chooses the variant. */
void yk_bandwidth_start(struct yk_bandwidth *self, struct yk_selection *selection);
/* Call this before a frame is queued. True if the connection must be replaced instead. */
bool yk_bandwidth_wants_switch(struct yk_bandwidth *self, const AVPacket *frame);
/* True for a keyframe that has been played in the previous variant. */
bool yk_bandwidth_has_played(const struct yk_bandwidth *self, const AVPacket *keyframe);
/* Call this after a frame was queued. `pts` is from the input; `lag` is as in network_pace.h. */
void yk_bandwidth_note(struct yk_bandwidth *self, int64_t pts, int64_t duration, int64_t lag);
/* Call this when a connection has failed. True if that needs no fault: the next one uses a lower
 * variant, or this one found no keyframe between the old one's last frame and the stream's end. */
bool yk_bandwidth_fail(struct yk_bandwidth *self);

/* network_still.h - sends the last keyframe as a still picture with silence while a tuner changes
 * its channel, so that screens neither report a missing stream nor show their fallback. */
#pragma once

#include "encoder/network/network_queue.h"
#include "encoder/network/remux.h"

/* Starts zeroed. */
struct yk_still {
    AVPacket *keyframe; /* NULL: there is nothing to show */
    AVFrame *frame;     /* NULL: it is not being shown */
    int64_t lag;        /* from a timestamp of the stream to the time at which it is due */
};

/* Call this before each packet is sent. It ends the still picture. */
void yk_still_note(struct yk_still *still, const struct yk_queued *item);
/* Sends one frame. The first one stops `remux`, which the next keyframe starts again. */
void yk_still_show(struct yk_still *still, struct yk_network_remux *remux);
/* Frees the picture. */
void yk_still_forget(struct yk_still *still);

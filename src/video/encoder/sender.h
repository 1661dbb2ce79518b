/* sender.h - sends encoded packets to a multicast group as an MPEG transport stream.
 * Not thread-safe. Functions that return int return 0 or a libav error. */
#pragma once

#include <libavcodec/avcodec.h>
#include <netinet/in.h>
#include <pthread.h>

#include "encoder/status.h"
#include "media/inband.h"

enum yk_track {
    YK_TRACK_VIDEO,
    YK_TRACK_AUDIO,
    YK_TRACK_COUNT,                         /* of an input */
    YK_TRACK_SECOND_AUDIO = YK_TRACK_COUNT, /* the same sound in another codec */
    YK_SENDER_TRACK_COUNT
};

/* The tracks after the last one are NULL. */
struct yk_sender_tracks {
    const AVCodecParameters *of[YK_SENDER_TRACK_COUNT];
};

struct yk_sender;

/* Opens the socket, so call it outside the sandbox. `interface` 0.0.0.0 follows the routing table.
 * NULL and `failure` on an error. */
struct yk_sender *yk_sender_open(const struct sockaddr_in *group, struct in_addr interface, int ttl,
                                 struct yk_failure *failure);
/* Encrypts all datagrams, with the key and counters in the next packet of the socket `input`. Reading
 * uses that packet up, so no other sender can get the same counters. Call it outside the sandbox. */
bool yk_sender_encrypt(struct yk_sender *sender, int input, struct yk_failure *failure);
void yk_sender_close(struct yk_sender *sender);

/* The time at which a newly opened source starts, in microseconds: av_gettime_relative(), or just
 * after the last video packet if that is later. */
int64_t yk_sender_now(const struct yk_sender *sender);
/* Sets the tracks. May be called again: continuity counters continue, and the
 * tables get a new version if the codecs differ. */
int yk_sender_start(struct yk_sender *sender, struct yk_sender_tracks tracks,
                    struct yk_marker marker);
/* Sets whether the markers say that a request gets a keyframe. */
void yk_sender_offer_keyframes(struct yk_sender *sender, bool is_offered);
/* Sends a packet, paced and with repair data, and unreferences it. pts and dts are on the clock of yk_sender_now; a
 * dts that does not increase is corrected. Video is preceded by the subtitles that are due (dvb_subtitles.h),
 * and is reported to the agent. Exits the process
 * if the host keeps rejecting all datagrams. */
int yk_sender_write(struct yk_sender *sender, enum yk_track track, AVPacket *packet);
/* The same for video. It releases `lock`, which the caller holds, while the pacer waits: a keyframe
 * takes longer to send than audio can wait. Meanwhile, other threads may write only audio. */
int yk_sender_write_yielding(struct yk_sender *sender, AVPacket *packet, pthread_mutex_t *lock);
/* Call this after a video packet if the next one is far off. Sends the pending repair data. */
void yk_sender_pause(struct yk_sender *sender);

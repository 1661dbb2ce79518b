/* network_feed.h - prepares the packets of the chosen tracks, and queues each for the time at which
 * it is due. Lasts across connections. Times are microseconds of av_gettime_relative(). */
#pragma once

#include "encoder/bitstream.h"
#include "encoder/decoder.h"
#include "encoder/network/network_bandwidth.h"
#include "encoder/network/network_drift.h"
#include "encoder/network/network_jitter.h"
#include "encoder/network/network_queue.h"
#include "encoder/network/network_subtitles.h"
#include "encoder/network/network_timeline.h"
#include "encoder/network/network_upstream.h"

#define YK_FEED_HISTORY 1024 /* keyframes */

enum yk_fed {
    YK_FED_QUEUED,
    YK_FED_DROPPED,  /* damaged, or before the first keyframe */
    YK_FED_REPEATED, /* an earlier connection has delivered it */
    YK_FED_SWITCH,   /* the connection must give way to one for another variant */
    YK_FED_ENCRYPTED,
    YK_FED_TOO_LARGE
};

struct yk_feed_track {
    const AVStream *stream; /* NULL: none yet */
    AVBufferRef *format;
    bool is_started;
};

struct yk_network_feed {
    struct yk_queue *queue;
    const struct yk_upstream *input;
    const struct yk_selection *selection;
    struct yk_bandwidth bandwidth;
    struct yk_network_timeline timeline;
    struct yk_jitter jitter; /* paces real-time input */
    int64_t delay;           /* from a packet's dts to the time at which it is due */
    int64_t lag;             /* the same for the last frame, whatever the delivery */
    bool is_retuned;         /* until the new channel's first frame */
    int64_t starts_at;       /* when the connection's first frame is due; 0 until it is queued */
    int64_t ends_at;         /* when the queue runs empty */

    struct yk_feed_track video;
    struct yk_bitstream *bitstream; /* NULL for codecs that it does not support */
    struct yk_network_reorder reorder;
    int64_t first_pts;                 /* AV_NOPTS_VALUE once no earlier frame can follow */
    int64_t frame_at;                  /* when the last frame was read */
    uint64_t history[YK_FEED_HISTORY]; /* fingerprints of the last keyframes */
    size_t history_count;

    struct yk_network_subtitles subtitles;

    struct yk_feed_track audio;
    struct yk_encoder_decoder *audio_probe;
    bool may_drift; /* RTSP, unless MPEG-TS or an RTCP report relates the tracks' clocks */
    struct yk_audio_drift drift;
    int audio_errors;
    int64_t audio_duration; /* of a packet */
    enum yk_network_cause audio_warning;
};

/* Call these when a connection is open, and when it ends. `selection` is kept. */
void yk_feed_connect(struct yk_network_feed *feed, struct yk_selection *selection);
void yk_feed_disconnect(struct yk_network_feed *feed);
/* Call this between two connections that show different channels. */
void yk_feed_retune(struct yk_network_feed *feed);
/* These may take the packet's content, and wait while enough is queued. */
enum yk_fed yk_feed_video(struct yk_network_feed *feed, const AVStream *stream, AVPacket *packet);
void yk_feed_audio(struct yk_network_feed *feed, const AVStream *stream, AVPacket *packet);
/* True once the audio track has proved decodable. Only then is it announced to screens. */
bool yk_feed_probe_audio(struct yk_network_feed *feed, const AVStream *stream,
                         const AVPacket *packet);

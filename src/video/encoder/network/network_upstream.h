/* network_upstream.h - one connection to an RTSP, RTMP, SRT or HTTP server, with limits on what it
 * may open and on time and memory. Times are microseconds of av_gettime_relative(). */
#pragma once

#include <libavformat/avformat.h>

#include "encoder/network/network_cause.h"
#include "encoder/network/network_snapshot.h"
#include "encoder/network/network_tap.h"

#define YK_UPSTREAM_START_US 12000000 /* some servers send nothing until their next keyframe */

enum yk_network_delivery {
    YK_DELIVERY_REAL_TIME, /* RTSP, SRT, MJPEG and snapshots: each frame arrives when it is due */
    YK_DELIVERY_STREAM,    /* live over HTTP or RTMP, possibly in bursts */
    YK_DELIVERY_SEGMENTS,  /* live HLS */
    YK_DELIVERY_FILE       /* of known length */
};

struct yk_upstream {
    char url[YK_URL_MAX]; /* the source's, or that of its playlist's entry */
    AVFormatContext *format;
    enum yk_network_delivery delivery;
    bool is_hls;
    bool lacks_dts, is_untimed;
    int64_t deadline; /* when waiting is aborted; the caller extends it */
    int64_t read_at;  /* when the last packet was read */
    int64_t wait;     /* for data, in total; excludes waiting for a new segment */
    struct yk_tap tap;
    /* private */
    struct yk_snapshots *snapshots; /* NULL unless the URL is that of an image */
    enum yk_network_cause aborted;
    int error, open_error, open_count;
    bool is_connected, is_listener;
    bool is_entry; /* `url` comes from a playlist */
    int64_t connect_by, measured_at, frame_count;
    long resident_pages; /* shortly after the last packet */
    int (*open_url)(AVFormatContext *, AVIOContext **, const char *, int, AVDictionary **);
    int (*close_url)(AVFormatContext *, AVIOContext *);
};

/* True for an SRT URL that waits for a caller. */
bool yk_upstream_is_listener(const char *url);
/* `input` must not move. Close it after a failure too. */
bool yk_upstream_open(struct yk_upstream *input, const struct yk_encoder_settings *settings);
void yk_upstream_close(struct yk_upstream *input);
/* Reads a packet, with its times in microseconds. False at the end, or after an error. */
bool yk_upstream_read(struct yk_upstream *input, AVPacket *packet);
/* True when a stream of known length was read to its end, or a snapshot must be opened again. */
bool yk_upstream_is_finished(const struct yk_upstream *input);
/* True if it has stalled although data of a file or segment was still arriving. */
bool yk_upstream_is_trickling(const struct yk_upstream *input);
/* Says why opening or reading failed. Unless it is YK_CAUSE_NONE, `finding` replaces a plain stall
 * or end of the stream. */
void yk_upstream_explain(const struct yk_upstream *input, enum yk_network_cause finding,
                         struct yk_failure *failure);

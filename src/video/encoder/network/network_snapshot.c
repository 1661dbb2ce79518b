#include "encoder/network/network_snapshot.h"

#include <libavutil/time.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "encoder/network/network_cause.h"
#include "encoder/network/network_clues.h"
#include "encoder/source.h"

#define SECOND INT64_C(1000000)
#define FETCH_US (8 * SECOND)
#define POLL_US (SECOND / 20)
#define FRAME_RATE 5 /* so that a switch to this source is quick */

struct yk_snapshots {
    const char *url;
    enum yk_document_kind kind;
    int64_t fetch_period, fetch_deadline;
    int64_t frame_period, frame_due;
    pthread_t thread;
    _Atomic bool is_closing;
    _Atomic int error;
    pthread_mutex_t lock; /* for the image */
    AVPacket *image;
};

static int should_abort(void *context)
{
    const struct yk_snapshots *snapshots = context;

    return snapshots->is_closing || av_gettime_relative() > snapshots->fetch_deadline;
}

static void keep_if_new(struct yk_snapshots *snapshots, AVPacket *fetched)
{
    AVPacket *image = snapshots->image;

    pthread_mutex_lock(&snapshots->lock);
    if (fetched->size != image->size ||
        memcmp(fetched->data, image->data, (size_t)image->size) != 0) {
        av_packet_unref(image);
        av_packet_move_ref(image, fetched);
    }
    pthread_mutex_unlock(&snapshots->lock);
}

static int fetch(struct yk_snapshots *snapshots)
{
    struct yk_network_download download;
    int result;

    snapshots->fetch_deadline = av_gettime_relative() + FETCH_US;
    result = yk_download(&download, snapshots->url, &(AVIOInterruptCB){should_abort, snapshots});
    if (result >= 0 && download.is_complete && download.kind == snapshots->kind) {
        keep_if_new(snapshots, download.content);
    } else if (result >= 0 || yk_clues.retry_at == 0) { /* an end reconnects at once */
        result = should_abort(snapshots) ? AVERROR(ETIMEDOUT) : AVERROR_EOF;
    }
    av_packet_free(&download.content);
    return result;
}

static void *fetch_until_error(void *context)
{
    struct yk_snapshots *snapshots = context;
    int64_t due = av_gettime_relative() + snapshots->fetch_period;

    while (snapshots->error == 0 && !snapshots->is_closing) {
        int64_t now = av_gettime_relative();

        if (now < due) {
            yk_sleep_until(FFMIN(due, now + POLL_US));
        } else {
            due = now + snapshots->fetch_period;
            snapshots->error = fetch(snapshots);
        }
    }
    return NULL;
}

struct yk_snapshots *yk_snapshots_open(AVFormatContext *format, const char *url,
                                       const struct yk_network_download *first,
                                       const struct yk_encoder_settings *settings)
{
    AVStream *stream = avformat_new_stream(format, NULL);
    struct yk_snapshots *snapshots = stream != NULL ? malloc(sizeof *snapshots) : NULL;
    /* The output drops frames above its rate, and a dropped image would never be shown. */
    int rate = settings->has_frame_rate && settings->frame_rate < FRAME_RATE ? 1 : FRAME_RATE;

    if (snapshots == NULL) {
        return NULL;
    }
    stream->codecpar->codec_type = AVMEDIA_TYPE_VIDEO;
    stream->codecpar->codec_id = yk_download_image_codec(first);
    stream->time_base = AV_TIME_BASE_Q;
    stream->pts_wrap_bits = 64;
    *snapshots = (struct yk_snapshots){.url = url,
                                       .kind = first->kind,
                                       .fetch_period = settings->seconds * SECOND,
                                       .frame_period = SECOND / rate,
                                       .lock = PTHREAD_MUTEX_INITIALIZER,
                                       .image = av_packet_clone(first->content)};
    if (snapshots->image == NULL ||
        pthread_create(&snapshots->thread, NULL, fetch_until_error, snapshots) != 0) {
        av_packet_free(&snapshots->image);
        free(snapshots);
        return NULL;
    }
    return snapshots;
}

void yk_snapshots_close(struct yk_snapshots **snapshots)
{
    if (*snapshots != NULL) {
        (*snapshots)->is_closing = true;
        pthread_join((*snapshots)->thread, NULL);
        av_packet_free(&(*snapshots)->image);
        free(*snapshots);
        *snapshots = NULL;
    }
}

int yk_snapshots_read(struct yk_snapshots *snapshots, AVPacket *packet)
{
    int result;

    snapshots->frame_due =
        FFMAX(snapshots->frame_due + snapshots->frame_period, av_gettime_relative());
    yk_sleep_until(snapshots->frame_due);
    if (snapshots->error < 0) {
        return snapshots->error;
    }
    pthread_mutex_lock(&snapshots->lock);
    result = av_packet_ref(packet, snapshots->image);
    pthread_mutex_unlock(&snapshots->lock);
    packet->flags |= AV_PKT_FLAG_KEY;
    packet->pts = packet->dts = snapshots->frame_due;
    return result;
}

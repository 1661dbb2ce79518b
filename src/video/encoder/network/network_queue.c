#include "encoder/network/network_queue.h"

#include <libavutil/fifo.h>
#include <libavutil/time.h>
#include <pthread.h>
#include <stdlib.h>

#define BYTES_MAX (48 << 20)
#define PACKET_OVERHEAD 2048 /* bytes; also limits the number of tiny packets */
#define AUDIO_SLACK_US 50000 /* audio may wait this long for a frame, which saves wake-ups */
#define STILL_DELAY_US 600000
#define STILL_PERIOD_US 40000 /* at a lower rate, players add delay */

struct yk_queue {
    pthread_mutex_t lock;
    pthread_cond_t has_work, has_room;
    AVFifo *tracks[YK_TRACK_COUNT]; /* separate, because inputs are poorly interleaved */
    size_t bytes;
    struct yk_failure failure;
    int64_t failure_due; /* INT64_MAX: none is pending */
    int64_t still_due;   /* likewise for the still picture */
    bool has_still;      /* it has begun, and so lasts until the next packet is due */
};

struct yk_queue *yk_queue_new(void)
{
    struct yk_queue *queue = calloc(1, sizeof *queue);
    pthread_condattr_t monotonic;

    if (queue == NULL) {
        return NULL;
    }
    for (int i = 0; i < YK_TRACK_COUNT; i++) {
        queue->tracks[i] = av_fifo_alloc2(64, sizeof(struct yk_queued), AV_FIFO_FLAG_AUTO_GROW);
        if (queue->tracks[i] == NULL) {
            av_fifo_freep2(&queue->tracks[0]);
            free(queue);
            return NULL;
        }
    }
    pthread_condattr_init(&monotonic);
    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
    pthread_mutex_init(&queue->lock, NULL);
    pthread_cond_init(&queue->has_work, &monotonic);
    pthread_cond_init(&queue->has_room, NULL);
    queue->failure_due = queue->still_due = INT64_MAX;
    return queue;
}

static size_t size_of(const AVPacket *packet)
{
    return (size_t)packet->size + PACKET_OVERHEAD;
}

int yk_queue_push(struct yk_queue *queue, struct yk_queued item)
{
    AVPacket *packet = av_packet_alloc();
    bool is_first;
    int result;

    if (packet == NULL) {
        return AVERROR(ENOMEM);
    }
    av_packet_move_ref(packet, item.packet);
    item.packet = packet;
    pthread_mutex_lock(&queue->lock);
    while (queue->bytes > BYTES_MAX) {
        pthread_cond_wait(&queue->has_room, &queue->lock);
    }
    is_first = av_fifo_can_read(queue->tracks[item.track]) == 0;
    result = av_fifo_write(queue->tracks[item.track], &item, 1);
    if (result < 0) {
        av_packet_free(&packet);
    } else {
        queue->bytes += size_of(packet);
        queue->failure_due = INT64_MAX;
        queue->still_due = queue->has_still ? queue->still_due : INT64_MAX;
    }
    pthread_mutex_unlock(&queue->lock);
    if (is_first) {
        pthread_cond_signal(&queue->has_work);
    }
    return result;
}

bool yk_queue_is_half_full(struct yk_queue *queue)
{
    bool is_half_full;

    pthread_mutex_lock(&queue->lock);
    is_half_full = queue->bytes > BYTES_MAX / 2;
    pthread_mutex_unlock(&queue->lock);
    return is_half_full;
}

void yk_queue_fail(struct yk_queue *queue, const struct yk_failure *failure, int64_t due)
{
    pthread_mutex_lock(&queue->lock);
    queue->failure = *failure;
    queue->failure_due = due;
    pthread_mutex_unlock(&queue->lock);
    pthread_cond_signal(&queue->has_work);
}

void yk_queue_hold(struct yk_queue *queue)
{
    struct yk_queued item;

    pthread_mutex_lock(&queue->lock);
    for (int i = 0; i < YK_TRACK_COUNT; i++) {
        while (av_fifo_read(queue->tracks[i], &item, 1) >= 0) {
            av_packet_free(&item.packet);
        }
    }
    queue->bytes = 0;
    queue->failure_due = INT64_MAX;
    queue->still_due = FFMIN(queue->still_due, av_gettime_relative() + STILL_DELAY_US);
    pthread_mutex_unlock(&queue->lock);
    pthread_cond_signal(&queue->has_work);
}

/* Finds what is due first; no packet means the failure. Returns when to wake up for it. */
static int64_t peek(struct yk_queue *queue, struct yk_queued *item)
{
    struct yk_queued video = {.due = INT64_MAX}, audio = {.due = INT64_MAX};

    (void)av_fifo_peek(queue->tracks[YK_TRACK_VIDEO], &video, 1, 0);
    (void)av_fifo_peek(queue->tracks[YK_TRACK_AUDIO], &audio, 1, 0);
    if (queue->still_due < FFMIN3(audio.due, video.due, queue->failure_due)) {
        *item = (struct yk_queued){.due = queue->still_due, .is_still = true};
        return item->due;
    }
    if (audio.due < video.due) {
        *item = audio;
        return FFMIN(video.due, audio.due + AUDIO_SLACK_US);
    }
    *item = video.packet != NULL ? video : (struct yk_queued){.due = queue->failure_due};
    return item->due;
}

static void wait_for_work(struct yk_queue *queue, int64_t until)
{
    if (until == INT64_MAX) {
        pthread_cond_wait(&queue->has_work, &queue->lock);
    } else {
        int64_t end = FFMIN(until, av_gettime_relative() + AV_TIME_BASE);
        struct timespec time = {.tv_sec = end / AV_TIME_BASE,
                                .tv_nsec = (long)(end % AV_TIME_BASE * 1000)};

        yk_status_waiting(); /* the frames of a slide show can be a minute apart */
        pthread_cond_timedwait(&queue->has_work, &queue->lock, &time);
    }
}

bool yk_queue_pop(struct yk_queue *queue, struct yk_queued *item, struct yk_failure *failure)
{
    pthread_mutex_lock(&queue->lock);
    for (int64_t at = peek(queue, item); item->due > av_gettime_relative();
         at = peek(queue, item)) {
        wait_for_work(queue, at);
    }
    queue->has_still = item->is_still;
    queue->still_due = item->is_still ? av_gettime_relative() + STILL_PERIOD_US : INT64_MAX;
    if (item->packet != NULL) {
        av_fifo_drain2(queue->tracks[item->track], 1);
        queue->bytes -= size_of(item->packet);
    } else if (!item->is_still) {
        *failure = queue->failure;
        queue->failure_due = INT64_MAX;
    }
    pthread_mutex_unlock(&queue->lock);
    pthread_cond_signal(&queue->has_room);
    return item->packet != NULL || item->is_still;
}

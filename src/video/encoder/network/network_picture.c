#include "encoder/network/network_picture.h"

#include <libavutil/time.h>

#include "encoder/network/network_cause.h"
#include "encoder/network/remux_format.h"

#define SAMPLE_PERIOD_US 10000000
#define SUSPECT_PERIOD_US 900000 /* after a damaged keyframe */

static void *decode_sample(void *context)
{
    struct yk_picture_watch *watch = context;
    const AVPacket *keyframe = watch->sample.keyframe;

    watch->sample.result =
        yk_check_keyframe(yk_track_format_of(keyframe->opaque_ref)->stream, keyframe);
    watch->sample.is_done = true;
    return NULL;
}

static void start_sample(struct yk_picture_watch *watch, const AVPacket *keyframe)
{
    watch->sample.is_done = false;
    watch->sample.keyframe = av_packet_clone(keyframe);
    if (watch->sample.keyframe != NULL &&
        pthread_create(&watch->sample.thread, NULL, decode_sample, watch) != 0) {
        av_packet_free(&watch->sample.keyframe);
    }
}

void yk_picture_watch_stop(struct yk_picture_watch *watch)
{
    if (watch->sample.keyframe != NULL) {
        pthread_join(watch->sample.thread, NULL);
        av_packet_free(&watch->sample.keyframe);
    }
}

static struct yk_tally sample(struct yk_picture_watch *watch, const AVPacket *packet, int64_t now)
{
    struct yk_tally tally = {.frames = 0};

    if (watch->sample.keyframe != NULL && watch->sample.is_done) {
        yk_picture_watch_stop(watch);
        tally = watch->sample.result;
        if (tally.bad_keyframes > 0) {
            watch->next_sample_at -= SAMPLE_PERIOD_US - SUSPECT_PERIOD_US;
        }
    }
    if (watch->sample.keyframe == NULL && now >= watch->next_sample_at &&
        (packet->flags & AV_PKT_FLAG_KEY) != 0) {
        watch->next_sample_at = now + SAMPLE_PERIOD_US;
        start_sample(watch, packet);
    }
    return tally;
}

void yk_picture_watch(struct yk_picture_watch *watch, const char *url, const AVPacket *packet,
                      struct yk_encoder_decoder *decoder)
{
    int64_t now = av_gettime_relative();
    bool was_damaged = watch->damage.is_damaged;

    yk_damage_update(&watch->damage,
                     decoder != NULL ? yk_decoder_pop_tally(decoder) : sample(watch, packet, now),
                     now);
    if (watch->damage.is_damaged != was_damaged) {
        yk_cause_report(YK_CONCERN_PICTURE, url, was_damaged ? YK_CAUSE_NONE : YK_CAUSE_DAMAGED);
    }
}

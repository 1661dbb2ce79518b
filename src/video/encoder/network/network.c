/* The RTSP, RTMP, SRT and HTTP sources (ADR 41). A second thread reads the network, so that
 * waiting for a server never delays a frame that is due. */
#include <libavutil/time.h>

#include "encoder/network/network_cause.h"
#include "encoder/network/network_clues.h"
#include "encoder/network/network_picture.h"
#include "encoder/network/network_reader.h"
#include "encoder/network/network_still.h"
#include "encoder/network/network_tls.h"
#include "encoder/network/remux.h"

#define LATE_MAX_US 3000000 /* beyond this, packets are skipped up to a keyframe that is on time */
#define SLOW_WARNING_US 30000000

struct network {
    struct yk_network_remux remux;
    struct yk_picture_watch picture;
    struct yk_still still;
    bool is_skipping;
    int64_t slow_until; /* 0: no warning */
};

static bool prepare(struct yk_source *source, struct yk_failure *failure)
{
    int result;

    yk_clues_collect();
    yk_tls_init(source->settings->certificate, source->settings->former_certificate);
    yk_source_confine(YK_SANDBOX_NETWORK, (const char *const[]){NULL});
    source->state = yk_queue_new();
    result = source->state == NULL ? AVERROR(ENOMEM) : avformat_network_init();
    if (result >= 0) {
        result = yk_network_reader_start(source->settings, source->state);
    }
    return result >= 0 || yk_fail_encoding(failure, result);
}

static void check_lateness(struct network *network, const struct yk_queued *frame)
{
    int64_t now = av_gettime_relative(), late = now - frame->due;
    struct yk_failure warning;

    if (late > LATE_MAX_US) {
        network->is_skipping = true;
    } else if (late < LATE_MAX_US / 4 && (frame->packet->flags & AV_PKT_FLAG_KEY) != 0) {
        network->is_skipping = false;
    }
    if (late > LATE_MAX_US && network->remux.video.decoder != NULL &&
        yk_output_load(network->remux.source->output)->governor.is_at_last_step) {
        network->slow_until = now + SLOW_WARNING_US;
        yk_cause_fail(&warning, network->remux.source->settings->source, YK_CAUSE_TOO_SLOW);
        yk_status_warn(&warning);
    } else if (network->slow_until != 0 && now > network->slow_until) {
        network->slow_until = 0;
        yk_status_warn(NULL);
    }
}

static bool send_packet(struct network *network, struct yk_queued *item, struct yk_failure *failure)
{
    const char *url = network->remux.source->settings->source;
    int64_t start = av_gettime_relative();
    int result;

    yk_still_note(&network->still, item);
    if (item->track == YK_TRACK_VIDEO) {
        check_lateness(network, item);
        yk_picture_watch(&network->picture, url, item->packet, network->remux.video.decoder);
    }
    if (network->is_skipping) {
        yk_status_waiting();
    }
    yk_clues.has_oversized_frames = false;
    result = network->is_skipping ? 0 : yk_remux_write(&network->remux, item->track, item->packet);
    av_packet_free(&item->packet);
    (void)yk_load_count(yk_output_load(network->remux.source->output),
                        av_gettime_relative() - start, LATE_MAX_US);
    if (yk_clues.has_oversized_frames && network->remux.undecoded > 0) {
        return yk_cause_fail(failure, url, YK_CAUSE_TOO_LARGE);
    }
    if (result == AVERROR_INVALIDDATA || result == AVERROR_DECODER_NOT_FOUND) {
        return yk_cause_fail(failure, url, YK_CAUSE_UNDECODABLE);
    }
    return result >= 0 || yk_fail_encoding(failure, result);
}

/* The reader does the retrying, so this returns only for a restart. */
static void run(struct yk_source *source, struct yk_failure *failure)
{
    struct network network = {.remux = {.source = source}};
    struct yk_queued item;

    failure->needs_restart = false;
    while (!failure->needs_restart) {
        if (!yk_queue_pop(source->state, &item, failure) ||
            (!item.is_still && !send_packet(&network, &item, failure))) {
            yk_still_forget(&network.still);
            yk_status_failed(failure);
        } else if (item.is_still) {
            yk_still_show(&network.still, &network.remux);
        }
    }
    yk_still_forget(&network.still);
    yk_picture_watch_stop(&network.picture);
    yk_remux_stop(&network.remux);
}

const struct yk_source_ops yk_network_source = {.prepare = prepare, .run = run};

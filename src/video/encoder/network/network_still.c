#include "encoder/network/network_still.h"

#include <libavutil/time.h>

#include "encoder/network/remux_format.h"

void yk_still_forget(struct yk_still *still)
{
    av_packet_free(&still->keyframe);
    av_frame_free(&still->frame);
}

void yk_still_note(struct yk_still *still, const struct yk_queued *item)
{
    if (item->track != YK_TRACK_VIDEO) {
        return;
    }
    still->lag = item->due - item->packet->dts;
    if ((item->packet->flags & AV_PKT_FLAG_KEY) != 0) {
        yk_still_forget(still);
        still->keyframe = av_packet_clone(item->packet);
    }
}

static bool decode(const AVPacket *keyframe, AVFrame *frame)
{
    const AVStream *stream = yk_track_format_of(keyframe->opaque_ref)->stream;
    struct yk_encoder_decoder *decoder = NULL;
    bool is_decoded = yk_decoder_open(&decoder, stream, YK_DECODE_LIVE) >= 0 &&
                      yk_decoder_send(decoder, keyframe) >= 0 &&
                      yk_decoder_send(decoder, NULL) >= 0 &&
                      yk_decoder_receive(decoder, frame) >= 0;

    yk_decoder_close(&decoder);
    return is_decoded;
}

static bool start(struct yk_still *still, struct yk_network_remux *remux)
{
    struct yk_output_format format = yk_source_format(remux->source);

    format.has_audio = remux->audio.format != NULL;
    yk_remux_stop(remux);
    still->frame = av_frame_alloc();
    if (still->frame == NULL || !decode(still->keyframe, still->frame)) {
        return false;
    }
    av_frame_remove_side_data(still->frame, AV_FRAME_DATA_A53_CC);
    return yk_output_start(remux->source->output, &format) >= 0;
}

void yk_still_show(struct yk_still *still, struct yk_network_remux *remux)
{
    int64_t pts = av_gettime_relative() - still->lag;

    if (still->keyframe != NULL && (still->frame != NULL || start(still, remux))) {
        still->frame->pts = pts;
        (void)yk_output_video(remux->source->output, still->frame);
    } else {
        yk_still_forget(still);
    }
}

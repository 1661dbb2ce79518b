#include "encoder/share/share_video.h"

#include <libavutil/intreadwrite.h>
#include <string.h>

#include "encoder/x264.h"

#define SIDE_MIN 16
#define KEYFRAME_PERIOD_US (YK_KEYFRAME_PERIOD_S * (int64_t)AV_TIME_BASE)
/* A screen that is playing accepts a new audio track after a second, but only at a keyframe. */
#define AUDIO_KEYFRAME_US 1300000
#define VP8_KEYFRAME_HEADER 10 /* bytes; RFC 6386, section 9.1 */
#define VP8_SIDE_MASK 0x3fff

static const struct yk_encoder_settings vp8_settings = {
    .frame_rate = YK_FRAME_RATE_DEFAULT,
    .has_frame_rate = true,
    .max_pixels = YK_PRESENTING_VP8_LONG_SIDE * YK_PRESENTING_VP8_SHORT_SIDE,
};

static enum yk_presenting_event check_size(int width, int height, int long_max, int short_max)
{
    if (FFMAX(width, height) > long_max || FFMIN(width, height) > short_max) {
        return YK_PRESENTING_TOO_LARGE;
    }
    return FFMIN(width, height) < SIDE_MIN ? YK_PRESENTING_BAD_VIDEO : YK_PRESENTING_OK;
}

static bool open_codec(struct yk_share_video *video, enum yk_share_type codec)
{
    static const AVCodecParameters h264 = {
        .codec_type = AVMEDIA_TYPE_VIDEO, .codec_id = AV_CODEC_ID_H264, .format = AV_PIX_FMT_NONE};

    video->codec = codec;
    video->packet = av_packet_alloc();
    if (video->packet == NULL) {
        return false;
    }
    if (codec == YK_SHARE_H264) {
        return yk_bitstream_open(&video->bitstream, &h264) >= 0;
    }
    video->format.follows_frames = &vp8_settings;
    video->frame = av_frame_alloc();
    video->decoder = avcodec_alloc_context3(avcodec_find_decoder(AV_CODEC_ID_VP8));
    return video->frame != NULL && video->decoder != NULL &&
           avcodec_open2(video->decoder, NULL, NULL) >= 0;
}

static bool ensure_started(struct yk_share_video *video)
{
    if (!video->has_started) {
        video->has_started = yk_output_start(video->output, &video->format) >= 0;
    }
    return video->has_started;
}

static enum yk_presenting_event copy_h264(struct yk_share_video *video, enum AVColorSpace matrix)
{
    AVPacket *packet = video->packet;
    struct yk_frame_facts facts;
    enum yk_presenting_event result;

    if (yk_bitstream_rewrite(video->bitstream, packet, &facts) < 0 || facts.is_b_frame) {
        return YK_PRESENTING_BAD_VIDEO;
    }
    result = check_size(facts.width, facts.height, YK_PRESENTING_H264_LONG_SIDE,
                        YK_PRESENTING_H264_SHORT_SIDE);
    if (result != YK_PRESENTING_OK) {
        return result;
    }
    if ((packet->flags & AV_PKT_FLAG_KEY) != 0) {
        if (!video->has_started && video->format.has_audio) {
            video->audio_keyframe_due = packet->pts + AUDIO_KEYFRAME_US;
        }
        video->keyframe_due = packet->pts < video->audio_keyframe_due
                                  ? video->audio_keyframe_due
                                  : packet->pts + KEYFRAME_PERIOD_US;
        if (yk_bitstream_relabel(packet, matrix) < 0) {
            return YK_PRESENTING_BAD_VIDEO;
        }
    } else if (!video->has_started) {
        return YK_PRESENTING_BAD_VIDEO;
    }
    return ensure_started(video) && yk_output_copied_video(video->output, packet) >= 0
               ? YK_PRESENTING_OK
               : YK_PRESENTING_FAILED;
}

/* Before the decoder allocates the picture. Only a keyframe states a size. */
static enum yk_presenting_event check_vp8_size(const AVPacket *packet)
{
    if (packet->size < VP8_KEYFRAME_HEADER || (packet->data[0] & 1) != 0) {
        return YK_PRESENTING_OK;
    }
    return check_size(AV_RL16(packet->data + 6) & VP8_SIDE_MASK,
                      AV_RL16(packet->data + 8) & VP8_SIDE_MASK, YK_PRESENTING_VP8_LONG_SIDE,
                      YK_PRESENTING_VP8_SHORT_SIDE);
}

static enum yk_presenting_event decode_vp8(struct yk_share_video *video, enum AVColorSpace matrix)
{
    enum yk_presenting_event result = check_vp8_size(video->packet);

    if (result != YK_PRESENTING_OK) {
        return result;
    }
    if (avcodec_send_packet(video->decoder, video->packet) < 0 ||
        avcodec_receive_frame(video->decoder, video->frame) < 0) {
        return YK_PRESENTING_BAD_VIDEO;
    }
    video->frame->colorspace = matrix == AVCOL_SPC_BT709 ? matrix : AVCOL_SPC_BT470BG;
    return ensure_started(video) ? YK_PRESENTING_OK : YK_PRESENTING_FAILED;
}

enum yk_presenting_event yk_share_video_add(struct yk_share_video *video,
                                            const struct yk_share_record *record, int64_t pts)
{
    enum AVColorSpace matrix = record->matrix == YK_SHARE_OWN_MATRIX
                                   ? AVCOL_SPC_UNSPECIFIED
                                   : (enum AVColorSpace)record->matrix;

    if (video->codec == 0 && !open_codec(video, record->type)) {
        return YK_PRESENTING_FAILED;
    }
    if (record->type != video->codec) {
        return YK_PRESENTING_BAD_VIDEO;
    }
    av_packet_unref(video->packet);
    if (av_new_packet(video->packet, (int)record->size) < 0) {
        return YK_PRESENTING_FAILED;
    }
    memcpy(video->packet->data, record->payload, record->size);
    video->packet->pts = video->packet->dts = pts;
    return video->codec == YK_SHARE_H264 ? copy_h264(video, matrix) : decode_vp8(video, matrix);
}

enum yk_presenting_event yk_share_video_flush(struct yk_share_video *video, int64_t now)
{
    int64_t ready_at = yk_output_ready_at(video->output);
    AVFrame *frame = video->frame;
    int error = 0;

    if (!video->has_started) {
        error = yk_output_rest(video->output, now); /* the idle picture */
    } else if (frame != NULL && frame->buf[0] != NULL && now >= ready_at) {
        frame->pts = FFMAX(frame->pts, ready_at);
        error = yk_output_video(video->output, frame);
        av_frame_unref(frame);
    }
    return error < 0 ? YK_PRESENTING_FAILED : YK_PRESENTING_OK;
}

bool yk_share_video_wants_keyframe(struct yk_share_video *video, int64_t now)
{
    if (video->codec != YK_SHARE_H264 ||
        (!yk_status_wants_keyframe() && now < video->keyframe_due)) {
        return false;
    }
    video->keyframe_due = now + KEYFRAME_PERIOD_US;
    return true;
}

void yk_share_video_fini(struct yk_share_video *video)
{
    yk_bitstream_close(&video->bitstream);
    avcodec_free_context(&video->decoder);
    av_frame_free(&video->frame);
    av_packet_free(&video->packet);
}

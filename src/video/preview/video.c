#include "preview/video.h"

#include <bitstream/mpeg/ts.h>

#include "screen/ts/framing.h"

/* An intra refresh that marks no entry points is assumed to take this long. */
#define UNMARKED_REFRESH (4 * YK_SECOND)

static const enum AVCodecID codecs[YK_CODEC_END] = {
    [YK_CODEC_MPEG2] = AV_CODEC_ID_MPEG2VIDEO, [YK_CODEC_H264] = AV_CODEC_ID_H264,
    [YK_CODEC_HEVC] = AV_CODEC_ID_HEVC,        [YK_CODEC_MPEG4] = AV_CODEC_ID_MPEG4,
    [YK_CODEC_VC1] = AV_CODEC_ID_VC1,          [YK_CODEC_VVC] = AV_CODEC_ID_VVC,
    [YK_CODEC_AVS] = AV_CODEC_ID_CAVS,         [YK_CODEC_DIRAC] = AV_CODEC_ID_DIRAC,
    [YK_CODEC_JPEG2000] = AV_CODEC_ID_JPEG2000};

void yk_preview_video_reset(struct yk_preview_video *video)
{
    avcodec_free_context(&video->decoder);
    av_parser_close(video->parser);
    av_packet_free(&video->packet);
    av_frame_free(&video->frame);
    *video = (struct yk_preview_video){.decoder = NULL};
}

static void start(struct yk_preview_video *video, const struct yk_remux *remux, yk_time now)
{
    enum AVCodecID codec = codecs[remux->tracks[YK_SLOT_VIDEO].codec];

    video->decoder = yk_preview_open_decoder(codec);
    video->parser = av_parser_init((int)codec);
    if (video->parser == NULL) {
        yk_preview_give_up(YK_PREVIEW_NO_PICTURE,
                           "FFmpeg cannot parse %s; set the source to H.264, HEVC or MPEG-2",
                           avcodec_get_name(codec));
    }
    video->packet = yk_preview_need(av_packet_alloc());
    video->frame = yk_preview_need(av_frame_alloc());
    video->started_at = now;
    video->key_at = remux->key_at;
    video->first = remux->frames;
}

/* Without a keyframe, a picture is complete after one cycle of the intra refresh. Only the H.264
 * decoder follows that cycle itself. */
static bool is_complete(const struct yk_preview_video *video, yk_time now)
{
    const AVFrame *frame = video->frame;

    if (frame->pict_type == AV_PICTURE_TYPE_I) {
        return true;
    }
    if (video->key_at == 0) {
        return now - video->started_at >= UNMARKED_REFRESH;
    }
    return (video->decoder->codec_id == AV_CODEC_ID_H264 &&
            (frame->flags & AV_FRAME_FLAG_CORRUPT) == 0) ||
           (video->refresh != 0 && frame->pts > (int64_t)video->refresh);
}

static AVFrame *decode(struct yk_preview_video *video, yk_time now)
{
    int result;

    yk_preview_check_size(video->parser->width, video->parser->height);
    video->packet->pts = (int64_t)video->frames++;
    result = avcodec_send_packet(video->decoder, video->packet);
    if (result == AVERROR(ENOMEM)) {
        yk_preview_need(NULL);
    }
    while (avcodec_receive_frame(video->decoder, video->frame) >= 0) {
        if (is_complete(video, now)) {
            return video->frame;
        }
    }
    return NULL;
}

/* Empty `bytes` end the frame. Returns true when a frame was decoded. */
static bool parse(struct yk_preview_video *video, struct yk_slice bytes, yk_time now,
                  AVFrame **picture)
{
    uint8_t padded[YK_TS_SIZE + AV_INPUT_BUFFER_PADDING_SIZE] = {0};
    AVPacket *packet = video->packet;
    bool has_decoded = false;
    size_t done = 0;

    memcpy(padded, bytes.data, bytes.size);
    do {
        done += (size_t)av_parser_parse2(video->parser, video->decoder, &packet->data,
                                         &packet->size, padded + done, (int)(bytes.size - done),
                                         AV_NOPTS_VALUE, AV_NOPTS_VALUE, 0);
        if (packet->size > 0) {
            has_decoded = true;
            *picture = decode(video, now);
        }
    } while (done < bytes.size && *picture == NULL);
    return has_decoded;
}

bool yk_preview_video_step(struct yk_preview_video *video, struct yk_remux *remux, yk_time now,
                           AVFrame **picture)
{
    uint8_t packet[YK_TS_SIZE];

    *picture = NULL;
    if (!remux->is_open) {
        return false;
    }
    if (video->decoder == NULL) {
        start(video, remux, now);
    }
    if (video->refresh == 0 && remux->key_at != video->key_at) {
        video->refresh = remux->frames - video->first + 1;
    }
    while (yk_remux_read(remux, packet, sizeof packet) == sizeof packet) {
        struct yk_slice content = yk_ts_content(packet);
        /* The remuxer ends each frame of yoke's encoder with a PES packet of one byte. */
        bool ends_frame = ts_get_unitstart(packet) && yk_ts_payload(packet).size == 1;

        if (ts_get_pid(packet) == YK_REMUX_FIRST_PID + YK_SLOT_VIDEO &&
            (content.size > 0 || ends_frame) &&
            parse(video, ends_frame ? (struct yk_slice){packet, 0} : content, now, picture)) {
            return true;
        }
    }
    return false;
}

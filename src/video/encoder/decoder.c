#include "encoder/decoder.h"

#include <libavutil/cpu.h>
#include <libavutil/intreadwrite.h>
#include <stdlib.h>
#include <string.h>

#include "encoder/compat.h"
#include "encoder/frame_check.h"
#include "media/language.h"

#define THREADS_MAX 8             /* each one holds a frame */
#define DEFAULT_DURATION_US 40000 /* of a frame in a stream without a frame rate */
#define TIME_MAX (INT64_MAX / 8)  /* keeps sums of timestamps from overflowing */

struct yk_encoder_decoder {
    const AVStream *stream;
    AVCodecContext *context;
    int64_t end;
    struct yk_tally tally;
    bool has_keyframe, is_encrypted;
    bool has_matrix;
    int32_t matrix[9]; /* the display matrix: rotation and flips */
};

/* ---- tracks */

bool yk_is_main_content(const AVStream *stream)
{
    const int secondary = AV_DISPOSITION_ATTACHED_PIC | AV_DISPOSITION_VISUAL_IMPAIRED |
                          AV_DISPOSITION_HEARING_IMPAIRED | AV_DISPOSITION_DESCRIPTIONS |
                          AV_DISPOSITION_COMMENT | AV_DISPOSITION_DEPENDENT;
    const AVDictionaryEntry *language = av_dict_get(stream->metadata, "language", NULL, 0);

    return (stream->disposition & secondary) == 0 &&
           (language == NULL || !yk_language_is_description(language->value));
}

bool yk_is_encrypted(const AVStream *stream, const AVPacket *packet)
{
    uint32_t tag = stream->codecpar->codec_tag;

    return av_dict_get(stream->metadata, "enc_key_id", NULL, 0) != NULL || /* Matroska */
           tag == AV_RL32("drmi") || tag == AV_RL32("drms") ||             /* iTunes */
           tag == AV_RL32("encv") || tag == AV_RL32("enca") ||
           (packet != NULL &&
            av_packet_get_side_data(packet, AV_PKT_DATA_ENCRYPTION_INFO, NULL) != NULL);
}

/* Higher is better. Of equal tracks, the first one is used. */
static int rank(const AVStream *stream)
{
    const AVCodecParameters *codec = stream->codecpar;
    bool has_data = codec->width > 0 || codec->sample_rate > 0;
    bool is_main = yk_is_main_content(stream);
    bool is_supported = avcodec_find_decoder(codec->codec_id) != NULL;
    bool is_default = (stream->disposition & AV_DISPOSITION_DEFAULT) != 0;

    return 16 * is_main + 8 * is_supported + 4 * has_data + 2 * (stream->nb_frames != 1) +
           is_default;
}

static bool is_in_program(const AVProgram *program, const AVStream *stream)
{
    for (unsigned i = 0; i < program->nb_stream_indexes; i++) {
        if (program->stream_index[i] == (unsigned)stream->index) {
            return true;
        }
    }
    return false;
}

/* `program` may be NULL. */
static AVStream *best_track(const AVFormatContext *input, const AVProgram *program,
                            enum AVMediaType type)
{
    AVStream *best = NULL;

    for (unsigned i = 0; i < input->nb_streams; i++) {
        AVStream *stream = input->streams[i];

        if (stream->codecpar->codec_type == type &&
            (program == NULL || is_in_program(program, stream)) &&
            (best == NULL || rank(stream) > rank(best))) {
            best = stream;
        }
    }
    return best;
}

AVStream *yk_main_track(const AVFormatContext *input, enum AVMediaType type)
{
    const AVStream *video = best_track(input, NULL, AVMEDIA_TYPE_VIDEO);

    /* Programs are in the order a screen uses; tracks, in the order their tables arrived. */
    for (unsigned i = 0; video != NULL && i < input->nb_programs; i++) {
        const AVStream *own = best_track(input, input->programs[i], AVMEDIA_TYPE_VIDEO);

        if (own != NULL && rank(own) == rank(video)) {
            return best_track(input, input->programs[i], type);
        }
    }
    return best_track(input, NULL, type);
}

/* ---- opening */

static const AVCodec *find_codec(const AVStream *stream)
{
    enum AVCodecID id = stream->codecpar->codec_id;
    const AVCodec *codec = NULL;

    /* FFmpeg's own VP8 and VP9 decoders ignore the alpha channel. */
    if ((id == AV_CODEC_ID_VP8 || id == AV_CODEC_ID_VP9) &&
        av_dict_get(stream->metadata, "alpha_mode", NULL, 0) != NULL) {
        codec = avcodec_find_decoder_by_name(id == AV_CODEC_ID_VP8 ? "libvpx" : "libvpx-vp9");
    }
    return codec != NULL ? codec : avcodec_find_decoder(id);
}

static void keep_matrix(struct yk_encoder_decoder *decoder, const uint8_t *matrix)
{
    if (matrix != NULL) {
        decoder->has_matrix = true;
        memcpy(decoder->matrix, matrix, sizeof decoder->matrix);
    }
}

static int init(struct yk_encoder_decoder *decoder, const AVStream *stream, enum yk_decoding mode)
{
    const AVCodec *codec = find_codec(stream);
    AVCodecContext *context = codec == NULL ? NULL : avcodec_alloc_context3(codec);
    int result;

    if (yk_is_encrypted(stream, NULL)) {
        avcodec_free_context(&context);
        return YK_ERROR_ENCRYPTED;
    }
    if (context == NULL) {
        return codec == NULL ? AVERROR_DECODER_NOT_FOUND : AVERROR(ENOMEM);
    }
    decoder->stream = stream;
    decoder->context = context;
    keep_matrix(decoder,
                yk_stream_side_data(stream, AV_PKT_DATA_DISPLAYMATRIX, sizeof decoder->matrix));
    result = avcodec_parameters_to_context(context, stream->codecpar);
    context->pkt_timebase = stream->time_base;
    context->max_pixels = INT64_C(1000000) * (mode == YK_DECODE_IMAGE ? YK_IMAGE_MEGAPIXELS_MAX
                                                                      : YK_VIDEO_MEGAPIXELS_MAX);
    if (mode == YK_DECODE_IMAGE) {
        /* Half a JPEG file would yield half an image. Other decoders would reject valid files. */
        context->err_recognition = codec->id == AV_CODEC_ID_MJPEG ? AV_EF_EXPLODE : 0;
    } else if (mode == YK_DECODE_CHECK) {
        context->skip_frame = AVDISCARD_NONINTRA; /* such as the second field */
        context->skip_loop_filter = AVDISCARD_ALL;
    } else if (codec->type == AVMEDIA_TYPE_VIDEO) {
        context->thread_count = FFMIN(av_cpu_count(), THREADS_MAX);
        context->thread_type = FF_THREAD_SLICE | (mode == YK_DECODE_FILE ? FF_THREAD_FRAME : 0);
    }
    yk_frame_check_prepare(context);
    return result < 0 ? result : avcodec_open2(context, codec, NULL);
}

int yk_decoder_open(struct yk_encoder_decoder **decoder, const AVStream *stream,
                    enum yk_decoding mode)
{
    int result;

    *decoder = calloc(1, sizeof **decoder);
    result = *decoder == NULL ? AVERROR(ENOMEM) : init(*decoder, stream, mode);
    if (result < 0) {
        yk_decoder_close(decoder);
    }
    return result;
}

void yk_decoder_close(struct yk_encoder_decoder **decoder)
{
    if (*decoder != NULL) {
        avcodec_free_context(&(*decoder)->context);
        free(*decoder);
        *decoder = NULL;
    }
}

/* ---- frames */

/* Errors before the first keyframe are normal for a start in the middle of a stream. */
static int count_error(struct yk_encoder_decoder *decoder, int result)
{
    decoder->tally.bad_frames +=
        decoder->has_keyframe && result < 0 && result != AVERROR(EAGAIN) && result != AVERROR_EOF;
    return result;
}

static void count_frame(struct yk_encoder_decoder *decoder, const AVFrame *frame)
{
    bool is_bad = decoder->has_keyframe && yk_frame_is_damaged(frame);

    decoder->tally.bad_frames += is_bad;
    if (frame->pict_type == AV_PICTURE_TYPE_I) {
        decoder->tally.bad_keyframes += is_bad;
        decoder->tally.good_keyframes += !is_bad;
    }
}

int yk_decoder_send(struct yk_encoder_decoder *decoder, const AVPacket *packet)
{
    if (packet == NULL) {
        return avcodec_send_packet(decoder->context, NULL);
    }
    decoder->is_encrypted |= yk_is_encrypted(decoder->stream, packet);
    if (decoder->is_encrypted) {
        return YK_ERROR_ENCRYPTED;
    }
    decoder->has_keyframe |= (packet->flags & AV_PKT_FLAG_KEY) != 0;
    decoder->tally.frames++;
    /* An empty packet, as Theora has for a repeated frame, would end decoding. */
    return packet->size == 0 ? 0
                             : count_error(decoder, avcodec_send_packet(decoder->context, packet));
}

int64_t yk_microseconds(int64_t count, AVRational unit)
{
    return av_clip64(av_rescale_q(count, unit, AV_TIME_BASE_Q), -TIME_MAX, TIME_MAX);
}

static int64_t duration_of(const struct yk_encoder_decoder *decoder, const AVFrame *frame)
{
    AVRational rate = decoder->stream->avg_frame_rate;

    if (frame->sample_rate > 0) {
        return yk_microseconds(frame->nb_samples, (AVRational){1, frame->sample_rate});
    }
    if (yk_frame_duration(frame) > 0) {
        return yk_microseconds(yk_frame_duration(frame), decoder->stream->time_base);
    }
    return rate.num > 0 && rate.den > 0 ? yk_microseconds(1, av_inv_q(rate)) : DEFAULT_DURATION_US;
}

static void apply_container_crop(const AVStream *stream, AVFrame *frame)
{
#if LIBAVCODEC_VERSION_INT >= AV_VERSION_INT(61, 19, 0)
    const uint8_t *crop = yk_stream_side_data(stream, AV_PKT_DATA_FRAME_CROPPING, 16);

    if (crop != NULL) {
        frame->crop_top = AV_RL32(crop);
        frame->crop_bottom = AV_RL32(crop + 4);
        frame->crop_left = AV_RL32(crop + 8);
        frame->crop_right = AV_RL32(crop + 12);
        (void)av_frame_apply_cropping(frame, AV_FRAME_CROP_UNALIGNED);
    }
#else
    (void)stream;
    (void)frame;
#endif
}

/* A display matrix in the bitstream comes with some frames only, and holds for those after it. */
static int set_geometry(struct yk_encoder_decoder *decoder, AVFrame *frame)
{
    AVFrameSideData *side = av_frame_get_side_data(frame, AV_FRAME_DATA_DISPLAYMATRIX);

    apply_container_crop(decoder->stream, frame);
    if (decoder->stream->sample_aspect_ratio.num > 0) {
        frame->sample_aspect_ratio = decoder->stream->sample_aspect_ratio;
    }
    if (side != NULL) {
        keep_matrix(decoder, side->data);
    } else if (decoder->has_matrix) {
        side = av_frame_new_side_data(frame, AV_FRAME_DATA_DISPLAYMATRIX, sizeof decoder->matrix);
        if (side == NULL) {
            av_frame_unref(frame);
            return AVERROR(ENOMEM);
        }
        memcpy(side->data, decoder->matrix, sizeof decoder->matrix);
    }
    return 0;
}

int yk_decoder_receive(struct yk_encoder_decoder *decoder, AVFrame *frame)
{
    int result = decoder->is_encrypted
                     ? YK_ERROR_ENCRYPTED
                     : count_error(decoder, avcodec_receive_frame(decoder->context, frame));

    if (result < 0) {
        return result;
    }
    if (decoder->context->codec_type == AVMEDIA_TYPE_VIDEO) {
        count_frame(decoder, frame);
    }
    frame->pts = frame->best_effort_timestamp == AV_NOPTS_VALUE
                     ? decoder->end
                     : yk_microseconds(frame->best_effort_timestamp, decoder->stream->time_base);
    decoder->end = FFMIN(frame->pts + duration_of(decoder, frame), TIME_MAX);
    return decoder->context->codec_type == AVMEDIA_TYPE_VIDEO ? set_geometry(decoder, frame) : 0;
}

int64_t yk_decoder_end(const struct yk_encoder_decoder *decoder)
{
    return decoder->end;
}

struct yk_tally yk_decoder_pop_tally(struct yk_encoder_decoder *decoder)
{
    struct yk_tally tally = decoder->tally;

    decoder->tally = (struct yk_tally){.frames = 0};
    return tally;
}

struct yk_tally yk_check_keyframe(const AVStream *stream, const AVPacket *keyframe)
{
    struct yk_tally tally = {.frames = 0};
    struct yk_encoder_decoder *decoder = NULL;
    AVFrame *frame = av_frame_alloc();

    if (frame != NULL && yk_decoder_open(&decoder, stream, YK_DECODE_CHECK) >= 0) {
        (void)yk_decoder_send(decoder, keyframe);
        if (yk_decoder_receive(decoder, frame) < 0) {
            (void)yk_decoder_send(decoder, NULL);
            (void)yk_decoder_receive(decoder, frame);
        }
        tally = decoder->tally;
    }
    yk_decoder_close(&decoder);
    av_frame_free(&frame);
    return tally;
}

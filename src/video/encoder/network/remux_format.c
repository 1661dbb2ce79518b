#include "encoder/network/remux_format.h"

#include <stdlib.h>
#include <string.h>

#include "encoder/bitstream.h"
#include "encoder/compat.h"

#define MATRIX_SIZE (9 * sizeof(int32_t))

static void free_format(void *context, uint8_t *data)
{
    struct yk_track_format *format = (struct yk_track_format *)data;

    (void)context;
    avformat_free_context(format->owner);
    av_buffer_unref(&format->audio);
    free(format);
}

static bool is_upright(const AVStream *stream)
{
    const int32_t *matrix =
        (const int32_t *)yk_stream_side_data(stream, AV_PKT_DATA_DISPLAYMATRIX, MATRIX_SIZE);

    return matrix == NULL || (matrix[0] > 0 && matrix[4] > 0);
}

/* True if MPEG-TS can carry the track as it is, and players commonly support it. */
static bool can_copy(const AVStream *stream)
{
    enum { AAC_LC = 2, AAC_HE = 5, AAC_HE_V2 = 29 };
    const AVCodecParameters *codec = stream->codecpar;
    int type = codec->extradata_size > 0 ? codec->extradata[0] >> 3 : AAC_LC;

    switch (codec->codec_id) {
    case AV_CODEC_ID_AAC:
        return type == AAC_LC || type == AAC_HE || type == AAC_HE_V2;
    case AV_CODEC_ID_MP2:
    case AV_CODEC_ID_MP3:
    case AV_CODEC_ID_AC3:
    case AV_CODEC_ID_EAC3:
        return true;
    default:
        return yk_bitstream_supports(codec->codec_id) && is_upright(stream);
    }
}

static bool copy_stream(AVStream *copy, const AVStream *stream)
{
    if (copy == NULL || avcodec_parameters_copy(copy->codecpar, stream->codecpar) < 0) {
        return false;
    }
    copy->time_base = AV_TIME_BASE_Q;
    copy->sample_aspect_ratio = stream->sample_aspect_ratio;
    if (yk_bitstream_supports(copy->codecpar->codec_id)) { /* the keyframes carry it */
        av_freep(&copy->codecpar->extradata);
        copy->codecpar->extradata_size = 0;
    }
#if LIBAVFORMAT_VERSION_INT < AV_VERSION_INT(60, 15, 100)
    for (int i = 0; i < stream->nb_side_data; i++) {
        const AVPacketSideData *side = &stream->side_data[i];
        uint8_t *data = av_stream_new_side_data(copy, side->type, side->size);

        if (data == NULL) {
            return false;
        }
        memcpy(data, side->data, side->size);
    }
#endif
    return true;
}

AVBufferRef *yk_track_format_new(const AVStream *stream)
{
    static uint64_t serial;
    struct yk_track_format *format = calloc(1, sizeof *format);
    AVBufferRef *reference = NULL;

    if (format == NULL) {
        return NULL;
    }
    format->serial = ++serial;
    format->can_copy = can_copy(stream);
    format->owner = avformat_alloc_context();
    format->stream = format->owner != NULL ? avformat_new_stream(format->owner, NULL) : NULL;
    if (copy_stream(format->stream, stream)) {
        reference = av_buffer_create((uint8_t *)format, sizeof *format, free_format, NULL, 0);
    }
    if (reference == NULL) {
        free_format(NULL, (uint8_t *)format);
    }
    return reference;
}

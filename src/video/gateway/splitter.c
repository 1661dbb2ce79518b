#include "gateway/splitter.h"

#include <bitstream/mpeg/h264.h>
#include <bitstream/mpeg/pes.h>
#include <bitstream/mpeg/ts.h>

#include "screen/ts/framing.h"

#define PES_MAX (YK_RECORD_MAX / 4 * 3) /* leaves room for the fragment's boxes */
#define START_CODE "\0\0\1"
#define START_CODE_SIZE 3

void yk_splitter_open(struct yk_splitter *splitter, enum AVCodecID codec, void *owner,
                      void (*handle)(void *owner, struct yk_slice frame))
{
    *splitter = (struct yk_splitter){.context = yk_gateway_need(avcodec_alloc_context3(NULL)),
                                     .parser = yk_gateway_need(av_parser_init((int)codec)),
                                     .owner = owner,
                                     .handle = handle};
    splitter->context->codec_id = codec;
    splitter->context->codec_type = avcodec_get_type(codec);
}

void yk_splitter_close(struct yk_splitter *splitter)
{
    av_parser_close(splitter->parser);
    splitter->parser = NULL;
    avcodec_free_context(&splitter->context);
    yk_bytes_free(&splitter->pes);
}

static void parse_pes(struct yk_splitter *splitter)
{
    int64_t pts = AV_NOPTS_VALUE, dts = AV_NOPTS_VALUE;
    size_t size = splitter->pes.size;
    const uint8_t *pes;

    /* The padding also makes the header of a short packet safe to read. */
    memset(yk_bytes_reserve(&splitter->pes, AV_INPUT_BUFFER_PADDING_SIZE), 0,
           AV_INPUT_BUFFER_PADDING_SIZE);
    pes = splitter->pes.data;
    splitter->pes.size = 0;
    if (!pes_validate(pes)) {
        return;
    }
    if (pes_has_pts(pes)) {
        pts = (int64_t)pes_get_pts(pes);
        dts = pes_has_dts(pes) ? (int64_t)pes_get_dts(pes) : pts;
    }
    for (size_t at = PES_HEADER_SIZE_NOPTS + pes_get_headerlength(pes); at < size;) {
        uint8_t *frame;
        int frame_size;

        at += (size_t)av_parser_parse2(splitter->parser, splitter->context, &frame, &frame_size,
                                       pes + at, (int)(size - at), pts, dts, 0);
        pts = dts = AV_NOPTS_VALUE;
        if (frame_size > 0) {
            splitter->handle(splitter->owner, (struct yk_slice){frame, (size_t)frame_size});
        }
    }
}

/* Video ends where the next PES packet starts. Audio must have its declared length, because one
 * damaged frame makes a browser stop the picture too. */
void yk_splitter_handle(struct yk_splitter *splitter, const uint8_t *packet)
{
    bool is_video = splitter->context->codec_type == AVMEDIA_TYPE_VIDEO;
    struct yk_bytes *pes = &splitter->pes;

    if (ts_get_unitstart(packet)) {
        if (is_video) {
            parse_pes(splitter);
        }
        pes->size = 0;
    } else if (pes->size == 0 || pes->size > PES_MAX) {
        pes->size = 0;
        return;
    }
    yk_bytes_add(pes, yk_ts_payload(packet));
    if (!is_video && pes->size > PES_HEADER_SIZE &&
        pes->size == PES_HEADER_SIZE + (size_t)pes_get_length(pes->data)) {
        parse_pes(splitter);
    }
}

bool yk_splitter_parameter_sets(struct yk_bytes *sets, struct yk_slice frame)
{
    const uint8_t *end = frame.data + frame.size, *next = NULL;
    bool has_sps = false, has_pps = false;

    sets->size = 0;
    for (const uint8_t *unit = memmem(frame.data, frame.size, START_CODE, START_CODE_SIZE);
         unit != NULL && end - unit > START_CODE_SIZE; unit = next) {
        const uint8_t *header = unit + START_CODE_SIZE;
        unsigned type = h264nalst_get_type(*header);

        if (type <= H264NAL_TYPE_IDR) {
            return type == H264NAL_TYPE_IDR && has_sps && has_pps;
        }
        next = memmem(header, (size_t)(end - header), START_CODE, START_CODE_SIZE);
        if (next != NULL && (type == H264NAL_TYPE_SPS || type == H264NAL_TYPE_PPS)) {
            /* A start code may have one more zero before it. */
            yk_bytes_add(sets, (struct yk_slice){unit, (size_t)(next - unit) - (next[-1] == 0)});
            has_sps |= type == H264NAL_TYPE_SPS;
            has_pps |= type == H264NAL_TYPE_PPS;
        }
    }
    return false;
}

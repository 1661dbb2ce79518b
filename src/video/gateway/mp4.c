#include "gateway/mp4.h"

#include <libavutil/intreadwrite.h>
#include <libavutil/opt.h>
#include <unistd.h>

#include "base/refusal.h"

/* Without skip_trailer, the muxer keeps an index of all fragments. */
#define FLAGS "empty_moov+default_base_moof+frag_custom+frag_discont+skip_trailer"
#define DISPLAY_SIZE_BYTES 8

static void check(int result)
{
    if (result < 0) {
        _exit(YK_EXIT_INTERNAL);
    }
}

AVFormatContext *yk_mp4_create(enum AVCodecID codec, int rate, struct yk_slice extradata)
{
    AVCodecParameters *parameters;
    AVFormatContext *muxer;
    AVStream *stream;

    check(avformat_alloc_output_context2(&muxer, NULL, "mp4", NULL));
    check(av_opt_set(muxer->priv_data, "movflags", FLAGS, 0));
    check(av_opt_set_int(muxer->priv_data, "use_editlist", 0, 0));
    muxer->avoid_negative_ts = AVFMT_AVOID_NEG_TS_DISABLED; /* or each track would start at 0 */
    stream = yk_gateway_need(avformat_new_stream(muxer, NULL));
    stream->time_base = (AVRational){1, rate};
    parameters = stream->codecpar;
    parameters->codec_id = codec;
    parameters->codec_type = avcodec_get_type(codec);
    parameters->extradata =
        yk_gateway_need(av_mallocz(extradata.size + AV_INPUT_BUFFER_PADDING_SIZE));
    parameters->extradata_size = (int)extradata.size;
    memcpy(parameters->extradata, extradata.data, extradata.size);
    return muxer;
}

void yk_mp4_close(AVFormatContext **muxer)
{
    avformat_free_context(*muxer);
    *muxer = NULL;
}

static void finish_record(AVFormatContext *muxer, enum yk_gateway_record_type type, uint32_t value,
                          struct yk_bytes *out)
{
    uint8_t *bytes;
    int size = avio_close_dyn_buf(muxer->pb, &bytes);

    muxer->pb = NULL;
    check(size);
    yk_record_write(out, (struct yk_record){type, value, {bytes, (size_t)size}});
    av_free(bytes);
}

/* The parser does not report the shape of the pixels, so the muxer assumes squares. Without a size
 * at the end of the track header, browsers use the shape in the video itself. */
static void clear_display_size(uint8_t *header, size_t size)
{
    uint8_t *box = (uint8_t *)yk_gateway_need(memmem(header, size, "tkhd", 4)) - 4;

    memset(box + AV_RB32(box) - DISPLAY_SIZE_BYTES, 0, DISPLAY_SIZE_BYTES);
}

void yk_mp4_write_header(AVFormatContext *muxer, enum yk_gateway_record_type type,
                         struct yk_bytes *out)
{
    size_t start = out->size;

    check(avio_open_dyn_buf(&muxer->pb));
    check(avformat_write_header(muxer, NULL));
    finish_record(muxer, type, (uint32_t)muxer->streams[0]->codecpar->profile, out);
    clear_display_size(out->data + start, out->size - start);
}

void yk_mp4_write_frame(AVFormatContext *muxer, struct yk_mp4_frame frame, struct yk_bytes *out)
{
    AVPacket *packet = yk_gateway_need(av_packet_alloc());

    packet->data = (uint8_t *)(uintptr_t)frame.bytes.data;
    packet->size = (int)frame.bytes.size;
    packet->dts = frame.dts;
    packet->pts = frame.pts;
    packet->duration = frame.duration;
    packet->flags = frame.type == YK_RECORD_VIDEO ? 0 : AV_PKT_FLAG_KEY;
    check(avio_open_dyn_buf(&muxer->pb));
    check(av_write_frame(muxer, packet));
    check(av_write_frame(muxer, NULL));
    finish_record(muxer, frame.type,
                  (uint32_t)av_rescale(frame.pts, 1000, muxer->streams[0]->time_base.den), out);
    av_packet_free(&packet);
}

#include "encoder/bitstream.h"

#include <libavcodec/bsf.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "encoder/decoder.h"

#define SETS_MAX 4096        /* bytes of the parameter sets of one kind */
#define SPS_COUNT_MAX 32     /* H.264 has no more IDs */
#define SLICE_HEADER_MAX 256 /* bytes that the parser needs */
#define UNFLAGGED_FRAMES 300 /* without a keyframe, after which any I-frame serves as one */

enum unit { UNIT_VPS, UNIT_SPS, UNIT_PPS, UNIT_DELIMITER, UNIT_SLICE, UNIT_OTHER };

struct yk_bitstream {
    AVBSFContext *filter; /* adds start codes */
    AVCodecParserContext *parser;
    AVCodecContext *codec; /* for the parser */
    struct {
        uint8_t bytes[SETS_MAX];
        int size;
    } sets[UNIT_PPS + 1];
    int frames_since_keyframe;
};

/* What a packet holds before its first slice. */
struct head {
    bool has[UNIT_OTHER + 1];
    int delimiter_size, size;
};

static enum unit unit_of(enum AVCodecID codec, uint8_t header)
{
    int type = codec == AV_CODEC_ID_HEVC ? header >> 1 & 0x3f : header & 0x1f;

    if (codec == AV_CODEC_ID_HEVC ? type < 32 : type >= 1 && type <= 5) {
        return UNIT_SLICE;
    }
    if (codec == AV_CODEC_ID_HEVC) {
        return type <= 35 ? UNIT_VPS + type - 32 : UNIT_OTHER;
    }
    return type >= 7 && type <= 9 ? UNIT_SPS + type - 7 : UNIT_OTHER;
}

/* The offset of the next start code that a unit follows; `size` if there is none. */
static int find_unit(const uint8_t *bytes, int size, int from)
{
    const uint8_t *found =
        size - from > 3 ? memmem(bytes + from, (size_t)(size - from - 1), "\0\0\1", 3) : NULL;

    return found != NULL ? (int)(found - bytes) : size;
}

static void keep_set(struct yk_bitstream *bitstream, enum unit unit, const uint8_t *bytes, int size)
{
    uint8_t *end = bitstream->sets[unit].bytes + bitstream->sets[unit].size;

    if (size < SETS_MAX - bitstream->sets[unit].size) {
        end[0] = 0; /* parameter sets take the long start code */
        memcpy(end + 1, bytes, (size_t)size);
        bitstream->sets[unit].size += size + 1;
    }
}

/* Keeps the parameter sets that it finds, in place of the previous ones of their kind. */
static struct head read_head(struct yk_bitstream *bitstream, const uint8_t *bytes, int size)
{
    struct head head = {.size = find_unit(bytes, size, 0)};

    while (head.size < size) {
        int start = head.size, end;
        enum unit unit = unit_of(bitstream->codec->codec_id, bytes[start + 3]);
        bool is_first = !head.has[unit];

        head.has[unit] = true;
        if (unit == UNIT_SLICE) {
            break;
        }
        head.size = find_unit(bytes, size, start + 3);
        end = head.size - (bytes[head.size - 1] == 0);
        if (unit == UNIT_DELIMITER) {
            head.delimiter_size = end;
        } else if (unit <= UNIT_PPS) {
            if (is_first) {
                bitstream->sets[unit].size = 0;
            }
            keep_set(bitstream, unit, bytes + start, end - start);
        }
    }
    return head;
}

static int insert_sets(const struct yk_bitstream *bitstream, AVPacket *packet,
                       const struct head *head)
{
    int rest = packet->size - head->delimiter_size, size = 0, result;
    bool is_complete = true;
    uint8_t *at;

    for (int unit = 0; unit <= UNIT_PPS; unit++) {
        size += bitstream->sets[unit].size;
        is_complete &= head->has[unit] || bitstream->sets[unit].size == 0;
    }
    if (is_complete) {
        return 0;
    }
    result = av_grow_packet(packet, size); /* also makes it writable */
    if (result < 0) {
        return result;
    }
    at = packet->data + head->delimiter_size;
    memmove(at + size, at, (size_t)rest);
    for (int unit = 0; unit <= UNIT_PPS; unit++) {
        at = mempcpy(at, bitstream->sets[unit].bytes, (size_t)bitstream->sets[unit].size);
    }
    return 0;
}

bool yk_bitstream_supports(enum AVCodecID codec)
{
    return codec == AV_CODEC_ID_H264 || codec == AV_CODEC_ID_HEVC;
}

int yk_bitstream_open(struct yk_bitstream **bitstream, const AVCodecParameters *parameters)
{
    const char *filter =
        parameters->codec_id == AV_CODEC_ID_HEVC ? "hevc_mp4toannexb" : "h264_mp4toannexb";
    struct yk_bitstream *self = *bitstream = calloc(1, sizeof *self);
    int result = self == NULL ? AVERROR(ENOMEM) : av_bsf_list_parse_str(filter, &self->filter);

    if (result < 0) {
        return result;
    }
    self->frames_since_keyframe = UNFLAGGED_FRAMES * 3 / 4;
    self->parser = av_parser_init((int)parameters->codec_id);
    self->codec = avcodec_alloc_context3(NULL);
    if (self->parser == NULL || self->codec == NULL) {
        return AVERROR(ENOMEM);
    }
    self->parser->flags |= PARSER_FLAG_COMPLETE_FRAMES;
    result = avcodec_parameters_copy(self->filter->par_in, parameters);
    if (result >= 0) {
        result = av_bsf_init(self->filter);
    }
    if (result >= 0) {
        result = avcodec_parameters_to_context(self->codec, self->filter->par_out);
    }
    if (result >= 0) {
        (void)read_head(self, self->codec->extradata, self->codec->extradata_size);
    }
    return result;
}

void yk_bitstream_close(struct yk_bitstream **bitstream)
{
    if (*bitstream != NULL) {
        av_bsf_free(&(*bitstream)->filter);
        av_parser_close((*bitstream)->parser);
        avcodec_free_context(&(*bitstream)->codec);
        free(*bitstream);
        *bitstream = NULL;
    }
}

/* Some broadcast encoders send neither IDR frames nor recovery points. */
static bool is_keyframe(const struct yk_bitstream *bitstream, const struct head *head)
{
    const AVCodecParserContext *parser = bitstream->parser;

    return head->has[UNIT_SLICE] && parser->width > 0 &&
           (parser->key_frame == 1 ||
            (parser->pict_type == AV_PICTURE_TYPE_I &&
             (head->has[UNIT_SPS] || bitstream->frames_since_keyframe >= UNFLAGGED_FRAMES)));
}

int yk_bitstream_rewrite(struct yk_bitstream *bitstream, AVPacket *packet,
                         struct yk_frame_facts *facts)
{
    AVCodecParserContext *parser = bitstream->parser;
    int result =
        packet->size > 0 ? av_bsf_send_packet(bitstream->filter, packet) : AVERROR_INVALIDDATA;
    struct head head;
    uint8_t *parsed;
    int parsed_size;

    if (result >= 0) {
        result = av_bsf_receive_packet(bitstream->filter, packet);
    }
    if (result < 0 || packet->size < 5 ||
        find_unit(packet->data, packet->size, 0) == packet->size) {
        return AVERROR_INVALIDDATA;
    }
    head = read_head(bitstream, packet->data, packet->size);
    av_parser_parse2(parser, bitstream->codec, &parsed, &parsed_size, packet->data,
                     FFMIN(packet->size, head.size + SLICE_HEADER_MAX), 0, 0, 0);
    *facts = (struct yk_frame_facts){parser->width, parser->height,
                                     parser->pict_type == AV_PICTURE_TYPE_B};
    bitstream->frames_since_keyframe =
        parser->key_frame == 1 ? 0 : FFMIN(bitstream->frames_since_keyframe + 1, UNFLAGGED_FRAMES);
    packet->flags &= ~AV_PKT_FLAG_KEY;
    if (is_keyframe(bitstream, &head)) {
        packet->flags |= AV_PKT_FLAG_KEY;
        result = insert_sets(bitstream, packet, &head);
    }
    /* The muxer rejects a first packet with anything before its start code. */
    int start = find_unit(packet->data, packet->size, 0);

    start -= start > 0 && packet->data[start - 1] == 0;
    packet->data += start;
    packet->size -= start;
    return result;
}

struct yk_sequence_facts yk_bitstream_probe(const struct yk_bitstream *bitstream,
                                            const AVPacket *keyframe)
{
    AVCodecContext *decoder =
        avcodec_alloc_context3(avcodec_find_decoder(bitstream->codec->codec_id));
    struct yk_sequence_facts facts = {.pixel_aspect = {1, 1}};

    if (decoder == NULL) {
        return facts;
    }
    decoder->max_pixels = YK_VIDEO_MEGAPIXELS_MAX * INT64_C(1000000);
    decoder->skip_loop_filter = AVDISCARD_ALL;
    if (avcodec_open2(decoder, NULL, NULL) >= 0 && avcodec_send_packet(decoder, keyframe) >= 0) {
        facts.reorder_depth = decoder->has_b_frames;
        if (decoder->sample_aspect_ratio.num > 0) {
            facts.pixel_aspect = decoder->sample_aspect_ratio;
        }
    }
    avcodec_free_context(&decoder);
    return facts;
}

static int relabel_sps(AVPacket *sps, enum AVColorSpace matrix)
{
    AVBSFContext *filter = NULL;
    char options[80];
    int result;

    snprintf(options, sizeof options, "h264_metadata=tick_rate=180000:matrix_coefficients=%d",
             matrix == AVCOL_SPC_UNSPECIFIED ? -1 : (int)matrix);
    result = av_bsf_list_parse_str(options, &filter);
    if (result >= 0) {
        filter->par_in->codec_id = AV_CODEC_ID_H264;
        result = av_bsf_init(filter);
    }
    result = result < 0 ? result : av_bsf_send_packet(filter, sps);
    result = result < 0 ? result : av_bsf_receive_packet(filter, sps);
    av_bsf_free(&filter);
    return result;
}

/* Replaces the SPS between two offsets. One that the filter rejects stays as it is. */
static int relabel_unit(AVPacket *keyframe, int start, int end, enum AVColorSpace matrix)
{
    AVPacket *sps = av_packet_clone(keyframe);
    int rest = keyframe->size - end, result = 0;

    if (sps == NULL) {
        return AVERROR(ENOMEM);
    }
    sps->data += start;
    sps->size = end - start;
    if (relabel_sps(sps, matrix) >= 0 && (result = av_packet_make_writable(keyframe)) >= 0 &&
        (result = av_grow_packet(keyframe, sps->size)) >= 0) {
        int prefix = find_unit(sps->data, sps->size, 0), size = sps->size - prefix;

        memmove(keyframe->data + start + size, keyframe->data + end, (size_t)rest);
        memcpy(keyframe->data + start, sps->data + prefix, (size_t)size);
        av_shrink_packet(keyframe, start + size + rest);
    }
    av_packet_free(&sps);
    return result;
}

/* The filter gets no other units, because it is stricter than a decoder. */
int yk_bitstream_relabel(AVPacket *keyframe, enum AVColorSpace matrix)
{
    int at = find_unit(keyframe->data, keyframe->size, 0), count = 0, result = 0;

    while (result >= 0 && at < keyframe->size && count < SPS_COUNT_MAX) {
        if (unit_of(AV_CODEC_ID_H264, keyframe->data[at + 3]) == UNIT_SPS) {
            int next = find_unit(keyframe->data, keyframe->size, at + 3);

            result = relabel_unit(keyframe, at, next - (keyframe->data[next - 1] == 0), matrix);
            count++;
        }
        at = find_unit(keyframe->data, keyframe->size, at + 3);
    }
    return result;
}

#include "encoder/network/network_audio.h"

#include <libavutil/intreadwrite.h>
#include <string.h>

#define DTS_SYNC "\x7f\xfe\x80\x01"
#define DTS_HEADER_SIZE 8
#define AC4_SYNC 0xac40 /* plus 1 with a checksum */

/* LATM, MPEG-H, TrueHD, and E-AC-3 on Blu-ray and in ATSC. */
static bool is_audio_type(uint32_t type)
{
    return type == 0x11 || type == 0x2d || type == 0x83 || type == 0x84 || type == 0x87;
}

/* DTS on Blu-ray, and DTS-HD there and in ATSC. Cable networks also use the first for subtitles. */
static bool is_dts_type(uint32_t type)
{
    return type == 0x82 || type == 0x85 || type == 0x88;
}

static bool starts_with_dts(const AVPacket *packet)
{
    return packet->size >= DTS_HEADER_SIZE && memcmp(packet->data, DTS_SYNC, 4) == 0;
}

void yk_audio_prevent_guess(AVFormatContext *format)
{
    for (unsigned i = 0; i < format->nb_streams; i++) {
        AVCodecParameters *codec = format->streams[i]->codecpar;

        if (codec->codec_id == AV_CODEC_ID_NONE && is_dts_type(codec->codec_tag)) {
            codec->codec_id = AV_CODEC_ID_BIN_DATA;
        }
    }
}

void yk_audio_identify(AVStream *stream, const AVPacket *packet)
{
    AVCodecParameters *codec = stream->codecpar;

    if (stream->pts_wrap_bits != 33 ||
        (codec->codec_id != AV_CODEC_ID_NONE && codec->codec_id != AV_CODEC_ID_BIN_DATA)) {
        return;
    }
    if (starts_with_dts(packet)) {
        codec->codec_type = AVMEDIA_TYPE_AUDIO;
        codec->codec_id = AV_CODEC_ID_DTS;
    } else if (is_audio_type(codec->codec_tag) ||
               (packet->size >= 2 && (AV_RB16(packet->data) & ~1) == AC4_SYNC)) {
        codec->codec_type = AVMEDIA_TYPE_AUDIO;
    }
}

AVPacket *yk_audio_split(const AVStream *stream, AVPacket *packet)
{
    const uint8_t *next;
    AVPacket *frame;
    int size;

    if (stream->codecpar->codec_id != AV_CODEC_ID_DTS || !starts_with_dts(packet)) {
        return NULL;
    }
    size = (int)(AV_RB24(packet->data + 5) >> 4 & 0x3fff) + 1; /* of the core, without extensions */
    next = size < packet->size
               ? memmem(packet->data + size, (size_t)(packet->size - size), DTS_SYNC, 4)
               : NULL;
    if (next == NULL || (frame = av_packet_clone(packet)) == NULL) {
        return NULL;
    }
    frame->size = (int)(next - packet->data);
    packet->data += frame->size;
    packet->size -= frame->size;
    packet->pts = packet->dts = AV_NOPTS_VALUE;
    return frame;
}

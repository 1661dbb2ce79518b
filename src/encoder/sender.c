#include "encoder/sender.h"

#include <errno.h>
#include <libavcodec/avcodec.h>
#include <libavformat/avformat.h>
#include <libavutil/channel_layout.h>
#include <libavutil/opt.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define DATAGRAM_SIZE (7 * 188) /* whole packets of a transport stream that fit an Ethernet frame */
#define KEY_FRAME_S 5           /* seconds between two key frames that nobody asked for */
#define BEGINNING 1000000 /* us; the first time in the stream: sound begins a little before 0 */
#define SOUND_BITS_PER_S 128000
#define SOUND_RATE 48000

struct yk_sender {
    int socket;
    unsigned long count;
    int error; /* errno of the last failed send; 0 after it was read */
    AVFormatContext *muxer;
    AVCodecContext *pictures, *sound;
    AVPacket *packet;
};

int yk_sender_open_socket(const struct yk_sender_settings *settings, struct yk_refusal *why)
{
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);

    if (fd < 0 ||
        setsockopt(fd, IPPROTO_IP, IP_MULTICAST_IF, &settings->interface,
                   sizeof settings->interface) != 0 ||
        connect(fd, (const struct sockaddr *)&settings->group, sizeof settings->group) != 0) {
        yk_refuse(why, YK_EXIT_NOT_YET,
                  "the group cannot be sent to: %s; look at the interface with \"ip address\"",
                  strerror(errno));
        if (fd >= 0) {
            close(fd);
        }
        return -1;
    }
    return fd;
}

/* ---- opening; what a failure leaves behind ends with the process */

/* An error is kept for yk_sender_pop_error: returning it would stop the muxer for good. */
static int send_datagram(void *context,
#if LIBAVFORMAT_VERSION_MAJOR >= 61
                         const
#endif
                         uint8_t *bytes,
                         int size)
{
    struct yk_sender *sender = context;

    if (send(sender->socket, bytes, (size_t)size, 0) < 0) {
        sender->error = errno;
    } else {
        sender->count++;
    }
    return size;
}

static int open_muxer(struct yk_sender *sender)
{
    uint8_t *buffer = av_malloc(DATAGRAM_SIZE);
    int result = avformat_alloc_output_context2(&sender->muxer, NULL, "mpegts", NULL);

    sender->packet = av_packet_alloc();
    if (result < 0 || buffer == NULL || sender->packet == NULL) {
        return result < 0 ? result : AVERROR(ENOMEM);
    }
    sender->muxer->pb =
        avio_alloc_context(buffer, DATAGRAM_SIZE, 1, sender, NULL, send_datagram, NULL);
    sender->muxer->flags |= AVFMT_FLAG_FLUSH_PACKETS;
    sender->muxer->max_delay = 0;
    sender->muxer->output_ts_offset = BEGINNING;
    return sender->muxer->pb == NULL ? AVERROR(ENOMEM) : 0;
}

static int open_encoder(struct yk_sender *sender, AVCodecContext *encoder, const char *options)
{
    AVStream *stream = avformat_new_stream(sender->muxer, NULL);
    int result = av_set_options_string(encoder, options, "=", ":");

    if (stream == NULL) {
        return AVERROR(ENOMEM);
    }
    if (result >= 0) {
        result = avcodec_open2(encoder, NULL, NULL);
    }
    stream->time_base = encoder->time_base;
    return result < 0 ? result : avcodec_parameters_from_context(stream->codecpar, encoder);
}

static int open_pictures(struct yk_sender *sender, const struct yk_sender_settings *settings)
{
    const AVCodec *codec = avcodec_find_encoder_by_name("libx264");
    AVCodecContext *encoder = codec == NULL ? NULL : avcodec_alloc_context3(codec);

    if (encoder == NULL) {
        return AVERROR_ENCODER_NOT_FOUND;
    }
    sender->pictures = encoder;
    encoder->width = settings->width;
    encoder->height = settings->height;
    encoder->pix_fmt = AV_PIX_FMT_YUV420P;
    encoder->framerate = (AVRational){settings->frame_rate, 1};
    encoder->time_base = (AVRational){1, settings->frame_rate};
    encoder->gop_size = KEY_FRAME_S * settings->frame_rate;
    encoder->max_b_frames = 0;
    /* A small buffer lets no key frame become a burst that a switch drops. */
    encoder->bit_rate = encoder->rc_max_rate = settings->kbits_per_s * INT64_C(1000);
    encoder->rc_buffer_size = settings->kbits_per_s * 1000 / 4;
    return open_encoder(sender, encoder,
                        "preset=veryfast:tune=zerolatency:forced-idr=1:sc_threshold=0");
}

static int open_sound(struct yk_sender *sender)
{
    const AVCodec *codec = avcodec_find_encoder(AV_CODEC_ID_AAC);
    AVCodecContext *encoder = codec == NULL ? NULL : avcodec_alloc_context3(codec);

    if (encoder == NULL) {
        return AVERROR_ENCODER_NOT_FOUND;
    }
    sender->sound = encoder;
    encoder->bit_rate = SOUND_BITS_PER_S;
    encoder->sample_fmt = AV_SAMPLE_FMT_FLTP;
    encoder->sample_rate = SOUND_RATE;
    encoder->time_base = (AVRational){1, SOUND_RATE};
    av_channel_layout_default(&encoder->ch_layout, 2);
    return open_encoder(sender, encoder, "");
}

struct yk_sender *yk_sender_open(const struct yk_sender_settings *settings, int socket,
                                 struct yk_refusal *why)
{
    struct yk_sender *sender = calloc(1, sizeof *sender);
    int result = AVERROR(ENOMEM);

    if (sender != NULL) {
        sender->socket = socket;
        result = open_muxer(sender);
    }
    if (result >= 0) {
        result = open_pictures(sender, settings);
    }
    if (result >= 0 && settings->has_sound) {
        result = open_sound(sender);
    }
    if (result >= 0) {
        result = avformat_write_header(sender->muxer, NULL);
    }
    if (result < 0) {
        yk_refuse(why, YK_EXIT_INTERNAL,
                  "the stream cannot be encoded: %s; install libavcodec with x264",
                  av_err2str(result));
        return NULL;
    }
    return sender;
}

/* ---- frames */

static int encode(struct yk_sender *sender, AVCodecContext *encoder, int stream, AVFrame *frame)
{
    AVPacket *packet = sender->packet;
    int result = avcodec_send_frame(encoder, frame);

    while (result >= 0 && (result = avcodec_receive_packet(encoder, packet)) >= 0) {
        if (stream == 0 && (packet->flags & AV_PKT_FLAG_KEY) != 0) {
            /* A receiver that joins for this picture knows nothing of the stream yet. */
            av_opt_set(sender->muxer->priv_data, "mpegts_flags", "+resend_headers", 0);
        }
        packet->stream_index = stream;
        av_packet_rescale_ts(packet, encoder->time_base, sender->muxer->streams[stream]->time_base);
        result = av_write_frame(sender->muxer, packet);
        av_packet_unref(packet);
    }
    return result == AVERROR(EAGAIN) ? 0 : result;
}

int yk_sender_picture(struct yk_sender *sender, AVFrame *frame, bool is_key)
{
    frame->pict_type = is_key ? AV_PICTURE_TYPE_I : AV_PICTURE_TYPE_NONE;
    return encode(sender, sender->pictures, 0, frame);
}

int yk_sender_sound(struct yk_sender *sender, AVFrame *frame)
{
    return encode(sender, sender->sound, 1, frame);
}

int yk_sender_pop_error(struct yk_sender *sender)
{
    int error = sender->error;

    sender->error = 0;
    return error;
}

unsigned long yk_sender_count(const struct yk_sender *sender)
{
    return sender->count;
}

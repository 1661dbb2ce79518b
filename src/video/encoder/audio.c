#include "encoder/audio.h"

#include <assert.h>
#include <libavutil/audio_fifo.h>
#include <libavutil/opt.h>
#include <libswresample/swresample.h>
#include <stdlib.h>

#define RATE 48000
#define CHANNELS 2
#define BITS_PER_S 128000
#define BLOCK 1024                /* samples of an AAC frame */
#define SHIFT_MAX (BLOCK / 2 + 8) /* of a stored frame, with slack for rounded times */
#define SAMPLE_TIME ((AVRational){1, RATE})
/* Differences between a frame's time and the end of the track, in samples. */
#define JITTER_MAX (RATE / 200) /* ignored up to here */
#define DRIFT_MAX (RATE / 20)   /* corrected by resampling up to here */
#define SILENCE_MAX (2 * RATE)  /* filled with silence up to here; beyond it, the time jumps */
#define CORRECTION (RATE / 500) /* samples per second that resampling adds or removes */
/* With its PES header, this much SMPTE 302M fills a datagram (docs/api/stream-format.md). */
#define DATAGRAM_SAMPLES 216

static const struct coding {
    enum AVCodecID codec;
    enum AVSampleFormat format;
    int block_min, block_max; /* samples */
    int compliance;
} codings[] = {
    [YK_AUDIO_AAC] = {AV_CODEC_ID_AAC, AV_SAMPLE_FMT_FLTP, BLOCK, BLOCK, FF_COMPLIANCE_NORMAL},
    [YK_AUDIO_UNCOMPRESSED] = {AV_CODEC_ID_S302M, AV_SAMPLE_FMT_S16, RATE / 1000, DATAGRAM_SAMPLES,
                               FF_COMPLIANCE_EXPERIMENTAL},
};

struct yk_audio {
    const struct coding *coding;
    struct yk_sender *sender;
    enum yk_track track;
    int (*send)(void *context, AVPacket *packet);
    void *context;
    AVCodecContext *encoder; /* NULL while stored frames are sent */
    AVCodecParameters *parameters;
    SwrContext *resampler;
    AVAudioFifo *fifo; /* samples that do not fill a block yet */
    AVFrame *input, *converted, *block;
    AVPacket *packet;
    int64_t end;            /* time after the last sample in the FIFO, in samples */
    int64_t sent_end, stop; /* the encoder's packets are sent if they start between these */
    bool is_playing;        /* the track ends with a frame, not with inserted silence */
};

static void set_format(const struct yk_audio *audio, AVFrame *frame)
{
    av_frame_unref(frame);
    frame->format = audio->coding->format;
    frame->sample_rate = RATE;
    av_channel_layout_default(&frame->ch_layout, CHANNELS);
}

static int open_encoder(struct yk_audio *audio)
{
    AVCodecContext *encoder = avcodec_alloc_context3(avcodec_find_encoder(audio->coding->codec));

    audio->encoder = encoder;
    if (encoder == NULL) {
        return AVERROR(ENOMEM);
    }
    encoder->bit_rate = BITS_PER_S;
    encoder->sample_fmt = audio->coding->format;
    encoder->strict_std_compliance = audio->coding->compliance;
    encoder->sample_rate = RATE;
    encoder->time_base = SAMPLE_TIME;
    av_channel_layout_default(&encoder->ch_layout, CHANNELS);
    return avcodec_open2(encoder, NULL, NULL);
}

static int init(struct yk_audio *audio)
{
    int result;

    audio->parameters = avcodec_parameters_alloc();
    audio->fifo = av_audio_fifo_alloc(audio->coding->format, CHANNELS, 1);
    audio->input = av_frame_alloc();
    audio->converted = av_frame_alloc();
    audio->block = av_frame_alloc();
    audio->packet = av_packet_alloc();
    if (audio->parameters == NULL || audio->fifo == NULL || audio->input == NULL ||
        audio->converted == NULL || audio->block == NULL || audio->packet == NULL) {
        return AVERROR(ENOMEM);
    }
    result = open_encoder(audio);
    return result < 0 ? result : avcodec_parameters_from_context(audio->parameters, audio->encoder);
}

static int write_to_sender(void *context, AVPacket *packet)
{
    const struct yk_audio *audio = context;

    return yk_sender_write(audio->sender, audio->track, packet);
}

void yk_audio_divert(struct yk_audio *audio, int (*send)(void *context, AVPacket *packet),
                     void *context)
{
    audio->send = send;
    audio->context = context;
}

int yk_audio_open(struct yk_audio **audio, enum yk_audio_coding coding, struct yk_sender *sender,
                  enum yk_track track)
{
    int result;

    *audio = calloc(1, sizeof **audio);
    if (*audio == NULL) {
        return AVERROR(ENOMEM);
    }
    **audio = (struct yk_audio){.coding = &codings[coding], .sender = sender, .track = track};
    yk_audio_divert(*audio, write_to_sender, *audio);
    (*audio)->end = (*audio)->sent_end = AV_NOPTS_VALUE;
    (*audio)->stop = INT64_MAX;
    result = init(*audio);
    if (result < 0) {
        yk_audio_close(audio);
    }
    return result;
}

void yk_audio_close(struct yk_audio **audio)
{
    struct yk_audio *self = *audio;

    if (self == NULL) {
        return;
    }
    avcodec_free_context(&self->encoder);
    avcodec_parameters_free(&self->parameters);
    swr_free(&self->resampler);
    av_audio_fifo_free(self->fifo);
    av_frame_free(&self->input);
    av_frame_free(&self->converted);
    av_frame_free(&self->block);
    av_packet_free(&self->packet);
    free(self);
    *audio = NULL;
}

const AVCodecParameters *yk_audio_parameters(const struct yk_audio *audio)
{
    return audio->parameters;
}

/* ---- encoding */

static int allocate_block(struct yk_audio *audio, int count)
{
    set_format(audio, audio->block);
    audio->block->nb_samples = count;
    return av_frame_get_buffer(audio->block, 0);
}

/* The packet's times are in samples. */
static int send_packet(struct yk_audio *audio, int samples)
{
    audio->sent_end = audio->packet->pts + samples;
    av_packet_rescale_ts(audio->packet, SAMPLE_TIME, AV_TIME_BASE_Q);
    return audio->send(audio->context, audio->packet);
}

static int send_block(struct yk_audio *audio)
{
    AVFrame *block = audio->block;
    int result =
        allocate_block(audio, FFMIN(av_audio_fifo_size(audio->fifo), audio->coding->block_max));

    if (result < 0 || (audio->encoder == NULL && (result = open_encoder(audio)) < 0)) {
        return result;
    }
    block->pts = audio->end - av_audio_fifo_size(audio->fifo);
    av_audio_fifo_read(audio->fifo, (void **)block->data, block->nb_samples);
    /* The encoder rejects samples that are not finite. That must not stop the video. */
    (void)avcodec_send_frame(audio->encoder, block);
    while (result >= 0 && avcodec_receive_packet(audio->encoder, audio->packet) >= 0) {
        if (audio->packet->pts >= audio->sent_end && audio->packet->pts < audio->stop) {
            result = send_packet(audio, block->nb_samples);
        }
    }
    return result;
}

/* Appends all but the first `skipped` samples of a frame, which it overwrites. */
static int append(struct yk_audio *audio, AVFrame *frame, int skipped)
{
    int count = frame->nb_samples - skipped, result;

    av_samples_copy(frame->data, frame->data, 0, skipped, count, CHANNELS, audio->coding->format);
    result = av_audio_fifo_write(audio->fifo, (void **)frame->data, count);
    audio->end += FFMAX(result, 0);
    while (result >= 0 && av_audio_fifo_size(audio->fifo) >= audio->coding->block_min) {
        result = send_block(audio);
    }
    return FFMIN(result, 0);
}

static int fill(struct yk_audio *audio, int64_t until)
{
    int result;

    if (until <= audio->end) {
        return 0;
    }
    audio->is_playing = false;
    if (audio->end < until - (int64_t)SILENCE_MAX) {
        audio->end = until;
        return 0;
    }
    result = allocate_block(audio, (int)(until - audio->end));
    if (result < 0) {
        return result;
    }
    av_samples_set_silence(audio->block->data, 0, audio->block->nb_samples, CHANNELS,
                           audio->coding->format);
    return append(audio, audio->block, 0);
}

int yk_audio_fill(struct yk_audio *audio, int64_t until)
{
    int64_t end = av_rescale_q(until, AV_TIME_BASE_Q, SAMPLE_TIME);

    return audio->is_playing && end <= audio->end + DRIFT_MAX ? 0 : fill(audio, end);
}

/* ---- stored frames */

/* Sends what the encoder holds, and silence, up to the frame boundary that is nearest to `until`. */
static int stop_encoding(struct yk_audio *audio, int64_t until)
{
    int result;

    audio->stop = until - BLOCK / 2;
    result = fill(audio, until + 3 * BLOCK);
    audio->stop = INT64_MAX;
    audio->is_playing = false;
    avcodec_free_context(&audio->encoder);
    av_audio_fifo_reset(audio->fifo);
    audio->end = audio->sent_end < until - SHIFT_MAX ? until : audio->sent_end;
    return result;
}

int yk_audio_splice(struct yk_audio *audio, struct yk_slice frame, int64_t pts, int64_t end)
{
    int64_t start = av_rescale_q(pts, AV_TIME_BASE_Q, SAMPLE_TIME);
    bool is_contiguous =
        audio->encoder == NULL && audio->end == audio->sent_end && audio->end >= start - SHIFT_MAX;
    int result = is_contiguous ? 0 : stop_encoding(audio, start);

    assert(audio->coding == &codings[YK_AUDIO_AAC]);
    av_packet_unref(audio->packet);
    if (result < 0 || audio->end > start + SHIFT_MAX ||
        audio->end + BLOCK / 2 > av_rescale_q(end, AV_TIME_BASE_Q, SAMPLE_TIME) ||
        (result = av_new_packet(audio->packet, (int)frame.size)) < 0) {
        return result;
    }
    memcpy(audio->packet->data, frame.data, frame.size);
    audio->packet->pts = audio->packet->dts = audio->end;
    audio->packet->duration = BLOCK;
    audio->end += BLOCK;
    return send_packet(audio, BLOCK);
}

/* ---- conversion */

static int convert(struct yk_audio *audio)
{
    if (audio->resampler == NULL) {
        audio->resampler = swr_alloc();
        if (audio->resampler == NULL) {
            return AVERROR(ENOMEM);
        }
        av_opt_set_double(audio->resampler, "rematrix_maxval", 1, 0); /* a downmix must not clip */
    }
    set_format(audio, audio->converted);
    return swr_convert_frame(audio->resampler, audio->converted, audio->input);
}

/* Fills audio->converted. */
static bool resample(struct yk_audio *audio, const AVFrame *frame)
{
    int result = av_frame_ref(audio->input, frame);

    if (result < 0) {
        return false;
    }
    if (frame->ch_layout.order != AV_CHANNEL_ORDER_NATIVE) {
        av_channel_layout_uninit(&audio->input->ch_layout);
        av_channel_layout_default(&audio->input->ch_layout, frame->ch_layout.nb_channels);
    }
    result = convert(audio);
    if (result < 0) { /* the format has changed */
        swr_free(&audio->resampler);
        result = convert(audio);
    }
    av_frame_unref(audio->input);
    return result >= 0;
}

int yk_audio_write(struct yk_audio *audio, const AVFrame *frame)
{
    int64_t start = av_rescale_q(frame->pts, AV_TIME_BASE_Q, SAMPLE_TIME);
    int result;

    if (!resample(audio, frame)) {
        return 0;
    }
    if (audio->is_playing && llabs(start - audio->end) <= DRIFT_MAX) {
        if (llabs(start - audio->end) > JITTER_MAX) {
            (void)swr_set_compensation(audio->resampler, FFSIGN(start - audio->end) * CORRECTION,
                                       RATE);
        }
        start = audio->end;
    }
    result = fill(audio, start);
    audio->is_playing = audio->end - start < audio->converted->nb_samples;
    if (result < 0 || !audio->is_playing) {
        return result;
    }
    return append(audio, audio->converted, (int)(audio->end - start));
}

#include "gateway/copier.h"

#include <bitstream/mpeg/aac.h>
#include <bitstream/mpeg/ts.h>

#define HZ INT64_C(90000)
#define STEP_MAX (10 * HZ)                   /* a larger step between timestamps is a jump */
#define START (2 * STEP_MAX)                 /* keeps early audio positive */
#define TIMELINE_MAX (HZ / 1000 * INT32_MAX) /* 24 days, which fit into a record's value */
#define ASSUMED_DURATION (HZ / 30)
#define AUDIO_TIMEOUT HZ
#define AAC_SAMPLES INT64_C(1024)         /* in a frame */
#define AUDIO_ERROR_MAX (6 * AAC_SAMPLES) /* that repeated or dropped frames correct */

/* Of two timestamps that may have wrapped. */
static int64_t difference(int64_t later, int64_t earlier)
{
    return ((later - earlier + YK_TS_WRAP / 2) & (YK_TS_WRAP - 1)) - YK_TS_WRAP / 2;
}

/* ---- audio */

static void stop_audio(struct yk_copier *copier)
{
    if (copier->audio_state != YK_AUDIO_NONE) {
        yk_record_write(copier->out, (struct yk_record){.type = YK_RECORD_AUDIO_HEADER});
        copier->audio_state = YK_AUDIO_NONE;
    }
}

struct aac_format {
    int rate, channels;
    uint8_t config[2]; /* AudioSpecificConfig */
};

/* Removes the ADTS header. False for a damaged frame, or one that MP4 cannot carry as it is. */
static bool read_adts(struct aac_format *format, struct yk_slice *frame)
{
    static const int rates[16] = {96000, 88200, 64000, 48000, 44100, 32000,
                                  24000, 22050, 16000, 12000, 11025, 8000};
    const uint8_t *adts = frame->data;
    unsigned rate, layout, header_size;

    if (frame->size <= ADTS_HEADER_SIZE + 2 || yk_codec_detect_audio(*frame) != YK_CODEC_ADTS ||
        adts_get_length(adts) != frame->size || adts_get_num_blocks(adts) != 0) {
        return false;
    }
    rate = adts_get_sampling_freq(adts);
    layout = adts_get_channels(adts);
    *format =
        (struct aac_format){.rate = rates[rate],
                            .channels = layout == 7 ? 8 : (int)layout,
                            .config = {(uint8_t)((adts_get_profile(adts) + 1U) << 3 | rate >> 1),
                                       (uint8_t)(rate << 7 | layout << 3)}};
    header_size = ADTS_HEADER_SIZE + (adts_get_protection_absent(adts) ? 0 : 2);
    *frame = (struct yk_slice){adts + header_size, frame->size - header_size};
    return format->rate != 0 && layout != 0;
}

static void start_audio(struct yk_copier *copier, const struct aac_format *format, int64_t sample)
{
    AVCodecParameters *parameters;

    yk_mp4_close(&copier->audio);
    copier->audio = yk_mp4_create(AV_CODEC_ID_AAC, format->rate,
                                  (struct yk_slice){format->config, sizeof format->config});
    parameters = copier->audio->streams[0]->codecpar;
    parameters->sample_rate = format->rate;
    parameters->frame_size = AAC_SAMPLES;
    av_channel_layout_default(&parameters->ch_layout, format->channels);
    yk_mp4_write_header(copier->audio, YK_RECORD_AUDIO_HEADER, copier->out);
    copier->audio_state = YK_AUDIO_RUNNING;
    copier->next_sample = sample;
}

/* Browsers play audio frames back to back, whatever their timestamps. To stay in sync, a frame is
 * therefore repeated if it is late, and dropped if it is early. */
static void handle_audio(void *owner, struct yk_slice bytes)
{
    struct yk_copier *copier = owner;
    int64_t pts = copier->audio_splitter.parser->pts, sample = copier->next_sample;
    struct aac_format format;
    bool continues;

    if (copier->video == NULL || !read_adts(&format, &bytes)) {
        return;
    }
    continues = copier->audio_state == YK_AUDIO_RUNNING &&
                memcmp(copier->audio->streams[0]->codecpar->extradata, format.config,
                       sizeof format.config) == 0;
    if (pts != AV_NOPTS_VALUE && llabs(difference(pts, copier->source_dts)) < STEP_MAX) {
        sample =
            av_rescale(copier->held.dts + difference(pts, copier->source_dts), format.rate, HZ);
    } else if (!continues) {
        return;
    }
    if (!continues || llabs(sample - copier->next_sample) > AUDIO_ERROR_MAX) {
        start_audio(copier, &format, sample);
    }
    copier->audio_seen_at = copier->held.dts;
    if (llabs(sample - copier->next_sample) < 2 * AAC_SAMPLES) {
        sample = copier->next_sample; /* jitter */
    }
    for (; copier->next_sample <= sample; copier->next_sample += AAC_SAMPLES) {
        yk_mp4_write_frame(copier->audio,
                           (struct yk_mp4_frame){YK_RECORD_AUDIO, bytes, copier->next_sample,
                                                 copier->next_sample, AAC_SAMPLES},
                           copier->out);
    }
}

/* ---- video */

/* Apple's decoder takes the parameter sets from the header alone. */
static bool needs_header(struct yk_copier *copier, struct yk_slice keyframe)
{
    const struct yk_splitter *splitter = &copier->video_splitter;
    const AVCodecParameters *parameters = copier->video->streams[0]->codecpar;

    return splitter->parser->width != parameters->width ||
           splitter->parser->height != parameters->height ||
           splitter->context->profile != parameters->profile ||
           (yk_splitter_parameter_sets(&copier->frame_sets, keyframe) &&
            !yk_slice_equal(yk_bytes_slice(&copier->frame_sets),
                            yk_bytes_slice(&copier->header_sets)));
}

/* The muxer finds the parameter sets in the frame. */
static void write_video_header(struct yk_copier *copier, enum yk_gateway_record_type type,
                               struct yk_slice frame)
{
    const struct yk_splitter *splitter = &copier->video_splitter;
    AVCodecParameters *parameters;

    yk_splitter_parameter_sets(&copier->header_sets, frame);
    yk_mp4_close(&copier->video);
    copier->video = yk_mp4_create(AV_CODEC_ID_H264, HZ, frame);
    parameters = copier->video->streams[0]->codecpar;
    parameters->width = splitter->parser->width;
    parameters->height = splitter->parser->height;
    parameters->profile = splitter->context->profile;
    yk_mp4_write_header(copier->video, type, copier->out);
}

static void start_video(struct yk_copier *copier, struct yk_slice frame)
{
    write_video_header(copier, YK_RECORD_VIDEO_HEADER, frame);
    copier->held = (struct yk_mp4_frame){
        .type = YK_RECORD_KEYFRAME, .dts = START, .pts = START, .duration = ASSUMED_DURATION};
    copier->audio_state = YK_AUDIO_AWAITED;
    copier->audio_seen_at = START;
}

/* A frame may lack a timestamp, such as the second field of a picture. It is then placed early, so
 * that the next timestamp is still ahead. */
static void release_held(struct yk_copier *copier, int64_t next_dts)
{
    struct yk_mp4_frame *held = &copier->held;
    int64_t step = next_dts == AV_NOPTS_VALUE ? ASSUMED_DURATION / 2
                                              : difference(next_dts, copier->source_dts);

    if (step > 0 && step <= STEP_MAX) {
        held->duration = step;
    }
    yk_mp4_write_frame(copier->video, *held, copier->out);
    held->dts += held->duration;
    held->pts += held->duration;
    copier->source_dts += held->duration;
}

static void handle_video(void *owner, struct yk_slice bytes)
{
    struct yk_copier *copier = owner;
    const AVCodecParserContext *parser = copier->video_splitter.parser;
    struct yk_mp4_frame *held = &copier->held;

    if (copier->video == NULL || parser->key_frame == 1) {
        copier->has_intra_refresh = parser->pict_type != AV_PICTURE_TYPE_I;
    }
    if (copier->has_intra_refresh || parser->width <= 0 || parser->height <= 0) {
        return;
    }
    if (copier->video == NULL || (parser->key_frame == 1 && held->dts > TIMELINE_MAX)) {
        start_video(copier, bytes);
    } else {
        release_held(copier, parser->dts);
        held->type = parser->key_frame == 1 ? YK_RECORD_KEYFRAME : YK_RECORD_VIDEO;
        if (held->type == YK_RECORD_KEYFRAME && needs_header(copier, bytes)) {
            write_video_header(copier, YK_RECORD_NEXT_HEADER, bytes);
        }
    }
    if (parser->dts != AV_NOPTS_VALUE) {
        copier->source_dts = parser->dts;
        held->pts = held->dts + av_clip64(difference(parser->pts, parser->dts), 0, STEP_MAX);
    }
    copier->held_bytes.size = 0;
    yk_bytes_add(&copier->held_bytes, bytes);
    yk_bytes_reserve(&copier->held_bytes, AV_INPUT_BUFFER_PADDING_SIZE);
    held->bytes = yk_bytes_slice(&copier->held_bytes);
    if (!copier->has_aac || held->dts - copier->audio_seen_at > AUDIO_TIMEOUT) {
        stop_audio(copier);
    }
}

/* ---- the stream */

void yk_copier_open(struct yk_copier *copier, const struct yk_remux *remux, struct yk_bytes *out)
{
    *copier = (struct yk_copier){.out = out,
                                 .has_aac = remux->tracks[YK_SLOT_AUDIO].codec == YK_CODEC_ADTS};
    yk_splitter_open(&copier->video_splitter, AV_CODEC_ID_H264, copier, handle_video);
    yk_splitter_open(&copier->audio_splitter, AV_CODEC_ID_AAC, copier, handle_audio);
    if (remux->has_whole_frames) {
        copier->video_splitter.parser->flags |= PARSER_FLAG_COMPLETE_FRAMES;
    }
}

void yk_copier_close(struct yk_copier *copier)
{
    yk_splitter_close(&copier->video_splitter);
    yk_splitter_close(&copier->audio_splitter);
    yk_mp4_close(&copier->video);
    yk_mp4_close(&copier->audio);
    yk_bytes_free(&copier->held_bytes);
    yk_bytes_free(&copier->header_sets);
    yk_bytes_free(&copier->frame_sets);
    *copier = (struct yk_copier){0};
}

void yk_copier_handle(struct yk_copier *copier, const uint8_t *packet)
{
    int slot = ts_get_pid(packet) - YK_REMUX_FIRST_PID;

    if (slot == YK_SLOT_VIDEO) {
        yk_splitter_handle(&copier->video_splitter, packet);
    } else if (slot == YK_SLOT_AUDIO && copier->has_aac) {
        yk_splitter_handle(&copier->audio_splitter, packet);
    }
}

#include "encoder/file/prepare.h"

#include "encoder/audio.h"
#include "encoder/closed_captions.h"
#include "encoder/file/clip.h"
#include "encoder/file/ticks.h"
#include "encoder/x264.h"

#define AUDIO_LEAD_US 700000 /* over the AAC encoder's delay plus half of the longest period */
#define UNSUITABLE FFERRTAG('Y', 'U', 'N', 'S')

struct job {
    struct yk_clip *clip;
    struct yk_copy_writer writer;
    struct yk_ticks ticks;
    AVCodecContext *encoder;
    struct yk_audio *audio;
    AVFrame *frame, *last;
    AVPacket *packet;
};

static int store(struct job *job, enum yk_copy_record_type type, int64_t time, const void *data,
                 size_t size)
{
    return yk_copy_write(&job->writer, (struct yk_copy_record){type, time, job->ticks.format}, data,
                         size);
}

/* The encoder's first packet precedes the start. */
static int store_audio(void *context, AVPacket *packet)
{
    return packet->pts < 0
               ? 0
               : store(context, YK_RECORD_AUDIO, packet->pts, packet->data, (size_t)packet->size);
}

static int encode_audio(struct job *job, int64_t until)
{
    int result = 0;

    while (result >= 0 && yk_clip_next_audio(job->clip, until, job->frame)) {
        result = yk_audio_write(job->audio, job->frame);
    }
    return result < 0 ? result : yk_audio_fill(job->audio, until);
}

/* NULL drains the encoder. */
static int encode_video(struct job *job, const AVFrame *frame)
{
    AVPacket *packet = job->packet;
    int result = avcodec_send_frame(job->encoder, frame);

    while (result >= 0 && (result = avcodec_receive_packet(job->encoder, packet)) >= 0) {
        result = store(
            job, (packet->flags & AV_PKT_FLAG_KEY) != 0 ? YK_RECORD_KEYFRAME : YK_RECORD_FRAME,
            packet->pts, packet->data, (size_t)packet->size);
    }
    return result == AVERROR(EAGAIN) || result == AVERROR_EOF ? 0 : result;
}

/* The frames that the old encoder still holds are stored with the old format. */
static int follow_clip(struct job *job, int64_t time)
{
    struct yk_ticks ticks = job->ticks;
    int result = 0;

    if (yk_ticks_follow(&ticks, yk_clip_format(job->clip), job->frame->pts - time) &&
        job->encoder != NULL) {
        result = encode_video(job, NULL);
        avcodec_free_context(&job->encoder);
    }
    job->ticks = ticks;
    return result < 0 || job->encoder != NULL
               ? result
               : yk_x264_open(&job->encoder, &ticks.format, YK_X264_STORAGE, AVCOL_SPC_BT709);
}

/* Captions stay out of the frames: what is sent also depends on the clip that played before. */
static int store_captions(struct job *job, int64_t time)
{
    uint8_t entries[YK_CAPTION_BYTES_MAX];
    size_t size = yk_closed_captions_next(entries);

    return size == 0 ? 0 : store(job, YK_RECORD_CAPTIONS, time, entries, size);
}

static bool has_fault(struct job *job)
{
    const struct yk_forced *forced = yk_clip_subtitles(job->clip)->forced;
    struct yk_failure failure;

    return yk_clip_failed(job->clip, &failure) || yk_clip_audio_failed(job->clip, &failure) ||
           yk_clip_pop_tally(job->clip).bad_frames > 0 ||
           (forced != NULL && yk_forced_trouble(forced, &failure.remedy) != NULL);
}

static int encode_tick(struct job *job)
{
    int64_t time = yk_ticks_time(&job->ticks);
    int result = encode_audio(job, time + AUDIO_LEAD_US);

    (void)yk_clip_advance(job->clip, yk_ticks_position(&job->ticks, 0), INT64_MAX / 2);
    if (result < 0 ||
        (yk_clip_next_video(job->clip, job->frame) && (result = follow_clip(job, time)) < 0)) {
        return result;
    }
    yk_clip_subtitles_play(yk_clip_subtitles(job->clip), 0, yk_ticks_position(&job->ticks, 0),
                           job->frame);
    if (has_fault(job)) {
        return UNSUITABLE;
    }
    if (job->frame->buf[0] != NULL) {
        FFSWAP(AVFrame *, job->frame, job->last);
    }
    job->last->pts = time;
    job->last->pict_type = AV_PICTURE_TYPE_NONE;
    result = store_captions(job, time);
    job->ticks.count++;
    return result < 0 ? result : encode_video(job, job->last);
}

/* Depending on where a clip begins between two ticks, it may get one more. */
static int encode_clip(struct job *job)
{
    int result = yk_audio_open(&job->audio, YK_AUDIO_AAC, NULL, YK_TRACK_AUDIO);

    if (result >= 0) {
        yk_audio_divert(job->audio, store_audio, job);
        result = yk_audio_fill(job->audio, 0);
    }
    while (result >= 0 &&
           yk_ticks_time(&job->ticks) - job->ticks.period / 2 < yk_clip_end(job->clip)) {
        result = encode_tick(job);
    }
    if (result < 0 || (result = encode_video(job, NULL)) < 0) {
        return result;
    }
    return yk_copy_finish(
        &job->writer, job->last,
        (struct yk_copy_record){YK_RECORD_PICTURE, yk_ticks_time(&job->ticks), job->ticks.format},
        (struct yk_copy_summary){.end = yk_clip_end(job->clip),
                                 .has_audio = yk_clip_has_audio(job->clip),
                                 .has_subtitles =
                                     yk_clip_subtitles(job->clip)->reader.video != NULL});
}

/* How long an animation lasts depends on the playlist. */
static int run_job(struct job *job, int64_t room)
{
    struct yk_probe_facts facts = yk_clip_facts(job->clip);

    if (facts.is_image || yk_clip_is_still(job->clip)) {
        return UNSUITABLE;
    }
    yk_ticks_start(&job->ticks, yk_clip_format(job->clip), 0);
    if (facts.duration_us / AV_TIME_BASE > room / (job->ticks.format.kbits_per_s * 1000 / 8)) {
        return AVERROR(ENOSPC);
    }
    return job->frame == NULL || job->last == NULL || job->packet == NULL ? AVERROR(ENOMEM)
                                                                          : encode_clip(job);
}

enum yk_preparation yk_prepare(int fd, const char *label, struct yk_copy_writer writer,
                               int64_t room, const struct yk_encoder_settings *settings)
{
    struct yk_failure failure;
    struct job job = {.clip = yk_clip_open(fd, label, settings, &failure),
                      .writer = writer,
                      .frame = av_frame_alloc(),
                      .last = av_frame_alloc(),
                      .packet = av_packet_alloc()};
    int result = job.clip == NULL ? UNSUITABLE : run_job(&job, room);

    if (result >= 0) {
        return YK_PREPARED;
    }
    fprintf(stderr, "%s is encoded live: %s\n", label,
            result == UNSUITABLE ? "it is an animation, or has errors"
            : result == AVERROR(ENOSPC) || result == AVERROR(EFBIG)
                ? "the cache has no room; free disk space, or raise driver.cache_mb"
                : av_err2str(result));
    return result == UNSUITABLE ? YK_PREPARATION_UNSUITABLE : YK_PREPARATION_LACKS_ROOM;
}

#include "encoder/file/clip.h"

#include <libavutil/time.h>
#include <limits.h>
#include <unistd.h>

#include "encoder/convert.h"
#include "encoder/file/cmyk.h"
#include "encoder/file/file_error.h"
#include "encoder/file/image.h"
#include "encoder/file/page.h"
#include "encoder/file/reader.h"
#include "encoder/file/signature.h"
#include "encoder/frame_rate.h"

#define ANIMATIONS "gif,apng"
#define FIRST_FRAME_READS_MAX 200
#define SLIDE_MIN_US 1000000 /* a video of one frame that is no longer than this is an image */

struct track {
    struct yk_reader reader;
    AVFrame *next; /* read ahead; may be empty */
    int result;    /* negative once the track has ended */
};

struct yk_clip {
    char path[PATH_MAX];
    int fd;
    int seconds;
    double scale; /* of the frames, relative to `format` */
    struct yk_page page;
    const struct yk_encoder_settings *settings;
    struct track video, audio;
    struct yk_clip_subtitles subtitles;
    struct yk_rate_meter meter;
    struct yk_content content; /* of the first frame */
    struct yk_video_format format;
    struct yk_encoder_filter deinterlacer, converter;
    AVFrame *due;      /* the frame to show; empty once it was taken */
    bool is_converted; /* `due` */
    bool is_still, has_audio, is_stand_in;
    int64_t offset; /* of the current repetition of an animation */
};

static bool has_data(const AVFrame *frame)
{
    return frame->buf[0] != NULL;
}

static int64_t image_duration(const struct yk_clip *clip)
{
    return (clip->seconds != 0 ? clip->seconds : clip->settings->seconds) * (int64_t)AV_TIME_BASE;
}

static struct yk_video_format format_for(const struct yk_clip *clip, const AVFrame *frame,
                                         bool is_interlaced)
{
    struct yk_content content = yk_content_of(frame, clip->meter.rate, is_interlaced);

    return yk_video_format_choose(clip->settings, &content);
}

/* Headers may state only the rate at which a file starts, so the meter can raise it. */
static void start_meter(struct yk_clip *clip)
{
    const AVStream *stream = clip->video.reader.stream;
    double rate =
        yk_frame_rate_of_file(av_q2d(stream->r_frame_rate), av_q2d(stream->avg_frame_rate));

    clip->meter = (struct yk_rate_meter){.rate = rate, .only_rises = true};
}

/* ---- reading ahead */

/* An animated image repeats until it has been shown as long as a still one. */
static int read_repeating(struct yk_clip *clip, AVFrame *frame)
{
    struct yk_reader *reader = &clip->video.reader;
    int result = yk_reader_read(reader, frame);

    if (result == AVERROR_EOF && !clip->is_still &&
        yk_container_is(&reader->container, ANIMATIONS) && reader->end > 0 &&
        clip->offset + reader->end < image_duration(clip)) {
        clip->offset += reader->end;
        yk_reader_close(reader);
        result = yk_reader_open(reader, clip->fd, clip->path, AVMEDIA_TYPE_VIDEO);
        if (result >= 0) {
            result = yk_reader_read(reader, frame);
        }
    }
    if (result >= 0) {
        frame->pts += clip->offset;
        yk_clip_subtitles_see(&clip->subtitles, frame);
        yk_rate_meter_add(&clip->meter, frame->pts);
    }
    return result;
}

static int read_deinterlaced(struct yk_clip *clip, AVFrame *frame)
{
    struct yk_encoder_filter *filter = &clip->deinterlacer;
    int result;

    while ((result = yk_filter_receive(filter, frame)) == AVERROR(EAGAIN)) {
        result = read_repeating(clip, frame);
        if (result == AVERROR_EOF && filter->graph != NULL) {
            result = yk_filter_flush(filter);
        } else if (result >= 0 && yk_needs_deinterlacing(filter, frame) &&
                   !clip->video.reader.container.is_image && /* PNG flags its progressive loading */
                   !yk_container_is(&clip->video.reader.container, "apng")) {
            result = yk_deinterlace(filter, frame, format_for(clip, frame, true).keeps_fields);
            av_frame_unref(frame);
        } else {
            return result;
        }
        if (result < 0) {
            return result;
        }
    }
    return result;
}

/* True if track->next has a frame. */
static bool peek(struct yk_clip *clip, struct track *track)
{
    if (track->result >= 0 && !has_data(track->next)) {
        int result = track == &clip->video ? read_deinterlaced(clip, track->next)
                                           : yk_reader_read(&track->reader, track->next);

        track->result = result == AVERROR(EAGAIN) ? 0 : result;
    }
    return track->result >= 0 && has_data(track->next);
}

static void move_frame(AVFrame *to, AVFrame *from)
{
    av_frame_unref(to);
    av_frame_move_ref(to, from);
}

/* ---- opening */

static int read_first_frames(struct yk_clip *clip)
{
    struct track *video = &clip->video;

    start_meter(clip);
    clip->is_still = true; /* until a second frame is found */
    for (int i = 0; !peek(clip, video); i++) {
        if (video->result < 0 || i == FIRST_FRAME_READS_MAX) {
            return video->result < 0 ? video->result : AVERROR_INVALIDDATA;
        }
    }
    move_frame(clip->due, video->next);
    clip->audio.result =
        video->reader.audio == NULL
            ? AVERROR_EOF
            : yk_reader_open(&clip->audio.reader, clip->fd, clip->path, AVMEDIA_TYPE_AUDIO);
    clip->has_audio = clip->audio.result >= 0;
    clip->is_still = !peek(clip, video) && video->result == AVERROR_EOF && !clip->has_audio;
    return 0;
}

static int convert(struct yk_clip *clip)
{
    struct yk_reduction reduction = {.scale = clip->scale, .rate_divisor = 1};
    struct yk_video_format reduced;
    int width, height;

    clip->format = format_for(clip, clip->due, clip->deinterlacer.graph != NULL);
    reduced = yk_video_format_reduce(&clip->format, reduction);
    width = reduced.width;
    height = reduced.height;
    clip->is_converted = true;
    if (clip->is_still) {
        yk_cmyk_correct(clip->due, clip->fd, FFMAX(width, height));
    }
    return clip->is_still ? yk_image_convert(clip->due, width, height)
                          : yk_convert(&clip->converter, clip->due, width, height, AVCOL_SPC_BT709);
}

static int load_page(struct yk_clip *clip, enum yk_file_kind kind)
{
    struct yk_render_request request = {kind, clip->page.number, .settings = *clip->settings};
    struct yk_render_result page = {.pages = 0};
    int result = yk_page_read(clip->fd, &request, clip->page.may_defer, &page, clip->due);

    clip->page.count = kind == YK_FILE_PDF && page.pages <= YK_PAGES_MAX ? page.pages : 0;
    if (result >= 0) {
        (void)yk_render_format(&request, &page, &clip->format);
        clip->content = (struct yk_content){.width = ceil(page.width), .height = ceil(page.height)};
        clip->video.result = clip->audio.result = AVERROR_EOF;
        clip->subtitles.read_until = INT64_MAX;
        clip->is_still = clip->is_converted = true;
    }
    return result;
}

static int load_media(struct yk_clip *clip)
{
    int result = yk_reader_open(&clip->video.reader, clip->fd, clip->path, AVMEDIA_TYPE_VIDEO);

    if (result >= 0) {
        yk_clip_subtitles_open(&clip->subtitles, &clip->video.reader, clip->fd, clip->path);
    }
    if (result < 0 || (result = read_first_frames(clip)) < 0) {
        return result;
    }
    if (clip->is_still) {
        yk_reader_close(&clip->video.reader); /* its decoder holds the full-size image */
        clip->meter.rate = 0;
    }
    clip->content = yk_content_of(clip->due, 0, false);
    return convert(clip);
}

/* libheif needs several times the memory of libav, and may report a lack of it as damage. */
static bool may_suit_libav(enum yk_file_kind kind, int error)
{
    return kind == YK_FILE_HEIF &&
           (error == YK_ERROR_BAD_HEIF || error == YK_ERROR_NO_HEIF_PLUGIN ||
            error == YK_ERROR_CRASHED || error == YK_ERROR_TOO_SLOW);
}

static int load(struct yk_clip *clip, enum yk_file_kind kind)
{
    int result;

    clip->due = av_frame_alloc();
    clip->video.next = av_frame_alloc();
    clip->audio.next = av_frame_alloc();
    if (clip->due == NULL || clip->video.next == NULL || clip->audio.next == NULL) {
        return AVERROR(ENOMEM);
    }
    if (kind == YK_FILE_MEDIA || (kind == YK_FILE_HEIF && clip->page.needs_libav)) {
        return load_media(clip);
    }
    result = kind == YK_FILE_FOREIGN ? AVERROR_INVALIDDATA : load_page(clip, kind);
    clip->page.needs_libav = result < 0 && result != YK_ERROR_TOO_SLOW; /* a busy host recovers */
    return may_suit_libav(kind, result) && load_media(clip) >= 0 ? 0 : result;
}

static bool may_be_unsupported(enum yk_file_kind kind, int error)
{
    return (kind == YK_FILE_MEDIA || kind == YK_FILE_FOREIGN) && error != YK_ERROR_INCOMPLETE &&
           error != YK_ERROR_CHANGED && error != AVERROR(ENOMEM);
}

struct yk_clip *yk_clip_open(int fd, const char *path, const struct yk_encoder_settings *settings,
                             struct yk_failure *failure)
{
    return yk_clip_open_page(fd, path, &(struct yk_page){.number = 0}, settings, failure);
}

struct yk_clip *yk_clip_open_page(int fd, const char *path, struct yk_page *page,
                                  const struct yk_encoder_settings *settings,
                                  struct yk_failure *failure)
{
    enum yk_file_kind kind = yk_signature_kind(fd);
    struct yk_clip *clip = calloc(1, sizeof *clip);
    int result;

    if (clip == NULL) {
        close(fd);
        page->error = AVERROR(ENOMEM);
        yk_fail_file(failure, path, page->error);
        return NULL;
    }
    snprintf(clip->path, sizeof clip->path, page->number == 0 ? "%s" : "%s: page %d", path,
             page->number + 1);
    clip->page = *page;
    clip->scale = 1;
    clip->fd = fd;
    clip->settings = settings;
    yk_oversize_reset();
    result = load(clip, kind);
    page->error = FFMIN(result, 0);
    page->count = clip->page.count;
    page->needs_libav = result >= 0 && clip->page.needs_libav;
    if (result >= 0) {
        return clip;
    }
    if (!yk_oversize_found(failure, path) &&
        !(may_be_unsupported(kind, result) && yk_signature_explain(fd, path, failure))) {
        yk_fail_file(failure, clip->path, result);
    }
    yk_clip_close(clip);
    return NULL;
}

struct yk_clip *yk_clip_stand_in(int fd, const char *path,
                                 const struct yk_encoder_settings *settings,
                                 const struct yk_video_format *format)
{
    struct yk_clip *clip = calloc(1, sizeof *clip);

    if (clip == NULL || (clip->due = av_frame_alloc()) == NULL) {
        free(clip);
        return NULL;
    }
    snprintf(clip->path, sizeof clip->path, "%s", path);
    clip->fd = fd;
    clip->settings = settings;
    clip->format = *format;
    clip->video.result = clip->audio.result = AVERROR_EOF;
    clip->subtitles.read_until = INT64_MAX;
    clip->is_converted = clip->is_stand_in = true;
    return clip;
}

void yk_clip_close(struct yk_clip *clip)
{
    if (clip == NULL) {
        return;
    }
    yk_reader_close(&clip->video.reader);
    yk_reader_close(&clip->audio.reader);
    yk_clip_subtitles_close(&clip->subtitles);
    yk_filter_reset(&clip->deinterlacer);
    yk_filter_reset(&clip->converter);
    av_frame_free(&clip->video.next);
    av_frame_free(&clip->audio.next);
    av_frame_free(&clip->due);
    close(clip->fd);
    free(clip);
}

/* ---- state */

void yk_clip_set_seconds(struct yk_clip *clip, int seconds)
{
    clip->seconds = seconds;
}

void yk_clip_set_scale(struct yk_clip *clip, double scale)
{
    clip->scale = scale;
}

bool yk_clip_is_stand_in(const struct yk_clip *clip)
{
    return clip->is_stand_in;
}

int yk_clip_fd(const struct yk_clip *clip)
{
    return clip->fd;
}

const char *yk_clip_path(const struct yk_clip *clip)
{
    return clip->path;
}

struct yk_probe_facts yk_clip_facts(const struct yk_clip *clip)
{
    const struct yk_reader *reader = &clip->video.reader;
    int64_t duration = clip->is_still ? reader->end : reader->container.input->duration;
    bool is_image =
        clip->is_still ? duration <= SLIDE_MIN_US : yk_container_is(&reader->container, ANIMATIONS);

    return (struct yk_probe_facts){clip->content, is_image, is_image ? 0 : FFMAX(duration, 0),
                                   clip->page.count};
}

int yk_clip_page(const struct yk_clip *clip)
{
    return clip->page.number;
}

bool yk_clip_is_still(const struct yk_clip *clip)
{
    return clip->is_still;
}

bool yk_clip_has_audio(const struct yk_clip *clip)
{
    return clip->has_audio;
}

const struct yk_video_format *yk_clip_format(const struct yk_clip *clip)
{
    return &clip->format;
}

struct yk_clip_subtitles *yk_clip_subtitles(struct yk_clip *clip)
{
    return &clip->subtitles;
}

static bool has_failed(const struct track *track)
{
    return track->result < 0 && track->result != AVERROR_EOF;
}

int64_t yk_clip_end(const struct yk_clip *clip)
{
    int64_t end = FFMAX(clip->offset + clip->video.reader.end, clip->audio.reader.end);

    if (clip->video.result >= 0 || clip->audio.result >= 0) {
        return INT64_MAX;
    }
    return clip->is_still && end <= SLIDE_MIN_US ? image_duration(clip) : end;
}

bool yk_clip_failed(const struct yk_clip *clip, struct yk_failure *failure)
{
    if (has_failed(&clip->video)) {
        yk_fail_file(failure, clip->path, clip->video.result);
    }
    return has_failed(&clip->video);
}

bool yk_clip_audio_failed(const struct yk_clip *clip, struct yk_failure *warning)
{
    if (!has_failed(&clip->audio) || clip->audio.result == YK_ERROR_CHANGED) {
        return false;
    }

    bool is_missing =
        clip->audio.result == AVERROR_STREAM_NOT_FOUND || clip->audio.result == YK_ERROR_ENCRYPTED;

    yk_fail_at(warning, YK_FAULT_AUDIO_INPUT_FAILED, clip->path,
               is_missing ? "the audio track is empty, encrypted or scrambled"
                          : "the audio track is damaged or unsupported",
               is_missing ? "remove or replace it" : "convert it to AAC");
    return true;
}

struct yk_tally yk_clip_pop_tally(struct yk_clip *clip)
{
    struct yk_encoder_decoder *decoder = clip->video.reader.decoder;

    return decoder != NULL ? yk_decoder_pop_tally(decoder) : (struct yk_tally){.good_keyframes = 1};
}

/* ---- playing */

int64_t yk_clip_advance(struct yk_clip *clip, int64_t time, int64_t budget_us)
{
    int64_t deadline = av_gettime_relative() + budget_us;

    while (peek(clip, &clip->video) && clip->video.next->pts <= time) {
        move_frame(clip->due, clip->video.next);
        clip->is_converted = false;
        if (av_gettime_relative() > deadline) {
            return clip->due->pts;
        }
    }
    return time;
}

bool yk_clip_next_video(struct yk_clip *clip, AVFrame *frame)
{
    int result = clip->is_converted ? 0 : convert(clip);

    if (result < 0) {
        clip->video.result = result;
    }
    move_frame(frame, clip->due);
    return has_data(frame);
}

bool yk_clip_next_audio(struct yk_clip *clip, int64_t time, AVFrame *frame)
{
    if (!peek(clip, &clip->audio) || clip->audio.next->pts >= time) {
        return false;
    }
    move_frame(frame, clip->audio.next);
    return true;
}

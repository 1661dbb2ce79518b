#include "encoder/share/presentation.h"

#include <errno.h>
#include <libavutil/time.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "encoder/share/playout.h"
#include "encoder/share/share_video.h"

#define SILENCE_US (YK_PRESENTING_SILENCE_S * (int64_t)AV_TIME_BASE)
#define AUDIO_LEAD_US 64000 /* the AAC encoder holds back up to three frames */
#define LATE_MAX_US 40000   /* a screen's hold covers this; a later frame gets a later time */
#define PAUSE_US 60000      /* without a frame, until the last one's repair data is sent */
#define READ_SIZE (1024 * 1024)

static const struct yk_failure stall = {.fault = YK_FAULT_PRESENTER_STALLED,
                                        .cause = "no picture arrives from the laptop",
                                        .remedy = "check its network connection"};

struct presentation {
    const struct yk_source *source;
    struct yk_share_reader reader;
    struct yk_playout playout;
    STAILQ_HEAD(, yk_share_record) queues[YK_TRACK_COUNT];
    struct yk_share_video video;
    int64_t frame_arrived_at, frame_pts; /* of the last one that was read, and that was sent */
};

/* ---- arrival */

/* Takes over the record. */
static enum yk_presenting_event enqueue(struct presentation *self, struct yk_share_record *record,
                                        int64_t now)
{
    enum yk_track track = record->type == YK_SHARE_PCM ? YK_TRACK_AUDIO : YK_TRACK_VIDEO;

    STAILQ_INSERT_TAIL(&self->queues[track], record, link);
    if (!yk_playout_note(&self->playout, record->time, now)) {
        return YK_PRESENTING_BAD_TIME;
    }
    if (track == YK_TRACK_VIDEO) {
        self->frame_arrived_at = now;
    } else {
        yk_playout_note_sound(&self->playout, record->time, now);
    }
    return YK_PRESENTING_OK;
}

static enum yk_presenting_event read_records(struct presentation *self, int pipe)
{
    static uint8_t buffer[READ_SIZE];
    ssize_t size = read(pipe, buffer, sizeof buffer);
    struct yk_slice bytes = {buffer, (size_t)FFMAX(size, 0)};
    enum yk_presenting_event result = size > 0 ? YK_PRESENTING_OK : YK_PRESENTING_FAILED;
    int64_t now = av_gettime_relative();

    while (result == YK_PRESENTING_OK && bytes.size > 0) {
        struct yk_share_record *record;

        result = yk_share_read(&self->reader, &bytes, now, &record);
        if (record != NULL) {
            result = enqueue(self, record, now);
        }
    }
    return result;
}

/* ---- sending */

/* When a track's next record is to be sent. Without sound, nothing waits. */
static int64_t due_at(const struct presentation *self, enum yk_track track)
{
    const struct yk_share_record *record = STAILQ_FIRST(&self->queues[track]);

    if (record == NULL) {
        return INT64_MAX;
    }
    if (!self->video.format.has_audio) {
        return 0;
    }
    return yk_playout_due(&self->playout, record->time) -
           (track == YK_TRACK_AUDIO ? AUDIO_LEAD_US : 0);
}

static struct yk_share_record *dequeue(struct presentation *self, enum yk_track track)
{
    struct yk_share_record *record = STAILQ_FIRST(&self->queues[track]);

    STAILQ_REMOVE_HEAD(&self->queues[track], link);
    return record;
}

/* The output cuts sound that is late, because silence has taken its place. */
static enum yk_presenting_event send_sound(struct presentation *self,
                                           struct yk_share_record *record)
{
    AVFrame *frame = av_frame_alloc();
    int error = AVERROR(ENOMEM);

    if (frame != NULL) {
        frame->format = AV_SAMPLE_FMT_S16;
        frame->sample_rate = record->rate;
        frame->nb_samples = record->samples;
        frame->pts = yk_playout_due(&self->playout, record->time);
        frame->data[0] = record->payload;
        av_channel_layout_default(&frame->ch_layout, record->channels);
        error = yk_output_audio(self->source->output, frame);
    }
    av_frame_free(&frame);
    return error < 0 ? YK_PRESENTING_FAILED : YK_PRESENTING_OK;
}

/* A late frame is still sent, because later ones depend on it. */
static enum yk_presenting_event send_frame(struct presentation *self,
                                           const struct yk_share_record *record, int64_t now)
{
    bool is_first = !self->video.has_started;
    enum yk_presenting_event result;

    self->frame_pts = self->video.format.has_audio && !is_first
                          ? FFMAX3(yk_playout_due(&self->playout, record->time), now - LATE_MAX_US,
                                   self->frame_pts + 1000)
                          : yk_sender_now(self->source->sender);
    result = yk_share_video_add(&self->video, record, self->frame_pts);
    if (is_first && result == YK_PRESENTING_OK) {
        yk_status_set(YK_CONCERN_HOURS, NULL);
    }
    return result;
}

static enum yk_presenting_event send_due(struct presentation *self, int64_t now)
{
    enum yk_presenting_event result = YK_PRESENTING_OK;

    while (result == YK_PRESENTING_OK && due_at(self, YK_TRACK_AUDIO) <= now) {
        struct yk_share_record *record = dequeue(self, YK_TRACK_AUDIO);

        result = send_sound(self, record);
        free(record);
    }
    while (result == YK_PRESENTING_OK && due_at(self, YK_TRACK_VIDEO) <= now) {
        struct yk_share_record *record = dequeue(self, YK_TRACK_VIDEO);

        result = send_frame(self, record, now);
        free(record);
    }
    return result == YK_PRESENTING_OK ? yk_share_video_flush(&self->video, now) : result;
}

static enum yk_presenting_event step(struct presentation *self, const struct pollfd *pipe)
{
    enum yk_presenting_event result =
        pipe->revents != 0 ? read_records(self, pipe->fd) : YK_PRESENTING_OK;
    int64_t now = av_gettime_relative();

    if (result != YK_PRESENTING_OK || (result = send_due(self, now)) != YK_PRESENTING_OK) {
        return result;
    }
    if (now - self->frame_arrived_at > SILENCE_US) {
        return YK_PRESENTING_SILENT;
    }
    yk_status_awaiting_input(&stall);
    if (now - self->frame_pts > PAUSE_US && !self->video.format.has_audio) {
        yk_sender_pause(self->source->sender);
    }
    if (yk_output_fill_audio(self->source->output, now) < 0) {
        return YK_PRESENTING_FAILED;
    }
    return yk_share_video_wants_keyframe(&self->video, now) ? YK_PRESENTING_KEYFRAME
                                                            : YK_PRESENTING_OK;
}

/* False once the server has closed the pipe, even if records are left in it. */
static bool wait_for_work(const struct presentation *self, struct pollfd *pipe)
{
    int64_t due = FFMIN(due_at(self, YK_TRACK_AUDIO), due_at(self, YK_TRACK_VIDEO));
    int wait_ms = (int)av_clip64((due - av_gettime_relative()) / 1000 + 1, 0, YK_SHARE_TICK_MS);

    return TEMP_FAILURE_RETRY(poll(pipe, 1, wait_ms)) >= 0 && (pipe->revents & ~POLLIN) == 0;
}

void yk_presentation_play(const struct yk_source *source, const struct yk_output_format *format,
                          int server, struct yk_presenting_message start, int pipe)
{
    struct presentation self = {.source = source,
                                .video = {.output = source->output, .format = *format},
                                .frame_arrived_at = av_gettime_relative()};
    struct yk_presenting_message report = {YK_PRESENTING_OK, start.presentation};
    struct pollfd input = {.fd = pipe, .events = POLLIN};

    self.video.format.has_audio = start.event == YK_PRESENTING_START_WITH_SOUND;
    STAILQ_INIT(&self.queues[YK_TRACK_VIDEO]);
    STAILQ_INIT(&self.queues[YK_TRACK_AUDIO]);
    while ((report.event == YK_PRESENTING_OK || report.event == YK_PRESENTING_KEYFRAME) &&
           wait_for_work(&self, &input)) {
        report.event = step(&self, &input);
        if (report.event != YK_PRESENTING_OK) {
            (void)!send(server, &report, sizeof report, MSG_DONTWAIT | MSG_NOSIGNAL);
        }
    }
    for (enum yk_track track = 0; track < YK_TRACK_COUNT; track++) {
        while (!STAILQ_EMPTY(&self.queues[track])) {
            free(dequeue(&self, track));
        }
    }
    yk_share_reader_fini(&self.reader);
    yk_share_video_fini(&self.video);
}

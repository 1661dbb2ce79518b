#include "encoder/network/network_bandwidth.h"

#include <libavutil/time.h>

#include "encoder/compat.h"
#include "encoder/network/network_timeline.h"

#define SECOND INT64_C(1000000)
#define REORDER_US SECOND
#define OVERLAP_MAX_US (30 * SECOND) /* beyond this, the variants' timestamps are unrelated */

static void report(struct yk_bandwidth *self)
{
    enum yk_network_cause warning = YK_CAUSE_NONE;

    if (self->pace.is_slow) {
        warning = YK_CAUSE_SLOW_INPUT;
    } else if (yk_ladder_is_reduced(&self->ladder)) {
        warning = YK_CAUSE_LOWER_VARIANT;
    }
    if (warning != self->warning) {
        const char *url = self->input->url;

        self->warning = warning;
        yk_cause_report(YK_CONCERN_PACE, url, self->pace.is_slow ? warning : YK_CAUSE_NONE);
        yk_cause_report(YK_CONCERN_VARIANT, url, self->pace.is_slow ? YK_CAUSE_NONE : warning);
    }
}

/* FFmpeg 5 loses its place in fMP4 segments after a seek. */
static bool can_seek(const AVStream *video)
{
    return YK_FFMPEG_7 || video->pts_wrap_bits == YK_MPEG_CLOCK_BITS;
}

/* Before the first packet, the HLS demuxer counts time from the start of the playlist. */
static bool seek(const struct yk_bandwidth *self, const AVStream *video)
{
    return video != NULL && can_seek(video) &&
           av_seek_frame(self->input->format, video->index,
                         av_rescale_q(FFMAX(self->position - REORDER_US, 0), AV_TIME_BASE_Q,
                                      video->time_base),
                         AVSEEK_FLAG_BACKWARD) >= 0;
}

void yk_bandwidth_start(struct yk_bandwidth *self, struct yk_selection *selection)
{
    self->counted_wait = 0;
    if (self->input->is_hls) {
        yk_select_variant(selection, &self->ladder);
    } else {
        self->ladder.count = 0;
    }
    if (self->input->delivery == YK_DELIVERY_FILE) {
        const AVStream *video = yk_select_announced(selection, YK_TRACK_VIDEO);

        self->may_step_up = video != NULL && can_seek(video);
        self->is_switching = self->is_switching && seek(self, video);
        self->position = self->is_switching ? self->position : 0;
    } else {
        self->may_step_up = true;
    }
}

static void begin_switch(struct yk_bandwidth *self)
{
    self->is_switching = true;
    self->pace = (struct yk_network_pace){.is_slow = false};
}

bool yk_bandwidth_wants_switch(struct yk_bandwidth *self, const AVPacket *frame)
{
    int64_t now = av_gettime_relative();
    bool is_keyframe = (frame->flags & AV_PKT_FLAG_KEY) != 0;

    if ((self->pace.is_slow && yk_ladder_step_down(&self->ladder, now)) ||
        (is_keyframe && yk_ladder_review(&self->ladder, self->may_step_up, now))) {
        begin_switch(self);
    }
    return self->is_switching;
}

int64_t yk_wrapped_ticks(int64_t time)
{
    return av_rescale(time, YK_MPEG_CLOCK_HZ, SECOND) & ((INT64_C(1) << YK_MPEG_CLOCK_BITS) - 1);
}

bool yk_bandwidth_has_played(const struct yk_bandwidth *self, const AVPacket *keyframe)
{
    return self->is_switching && keyframe->pts != AV_NOPTS_VALUE &&
           yk_wrapped_ticks(self->last_pts - keyframe->pts) < yk_wrapped_ticks(OVERLAP_MAX_US);
}

void yk_bandwidth_note(struct yk_bandwidth *self, int64_t pts, int64_t duration, int64_t lag)
{
    /* What was downloaded in order to resume says nothing about the new variant. */
    int64_t busy = self->is_switching ? 0 : self->input->wait - self->counted_wait;

    yk_ladder_count(&self->ladder, busy, duration);
    self->counted_wait = self->input->wait;
    self->position += duration;
    self->is_switching = false;
    if (pts == AV_NOPTS_VALUE) {
        return;
    }
    if (pts > self->last_pts || pts < self->last_pts - REORDER_US) {
        self->last_pts = pts;
    }
    yk_pace_note(&self->pace, lag, av_gettime_relative());
    report(self);
}

bool yk_bandwidth_fail(struct yk_bandwidth *self)
{
    if (self->is_switching && yk_upstream_is_finished(self->input)) {
        self->is_switching = false;
        return true;
    }
    if (!yk_upstream_is_trickling(self->input)) {
        yk_pace_restart(&self->pace);
        return false;
    }
    yk_ladder_count(&self->ladder, self->input->wait - self->counted_wait, 0);
    if (!yk_ladder_step_down(&self->ladder, av_gettime_relative())) {
        return false;
    }
    begin_switch(self);
    return true;
}

#include "encoder/network/network_link.h"

#include <libavutil/time.h>

#include "encoder/compat.h"

#define SECOND INT64_C(1000000)
#define REORDER_US SECOND
#define OVERLAP_MAX_US (30 * SECOND) /* beyond this, the variants' timestamps are unrelated */

static void report(struct yk_link *link)
{
    enum yk_cause warning = YK_CAUSE_NONE;

    if (link->pace.is_slow) {
        warning = YK_CAUSE_SLOW_INPUT;
    } else if (yk_ladder_is_reduced(&link->ladder)) {
        warning = YK_CAUSE_LOWER_VARIANT;
    }
    if (warning != link->warning) {
        const char *url = link->input->url;

        link->warning = warning;
        yk_cause_report(YK_CONCERN_PACE, url, link->pace.is_slow ? warning : YK_CAUSE_NONE);
        yk_cause_report(YK_CONCERN_VARIANT, url, link->pace.is_slow ? YK_CAUSE_NONE : warning);
    }
}

/* FFmpeg 5 loses its place in fMP4 segments after a seek. */
static bool can_seek(const AVStream *video)
{
    return YK_FFMPEG_7 || video->pts_wrap_bits == 33;
}

/* Before the first packet, the HLS demuxer counts time from the start of the playlist. */
static bool seek(const struct yk_link *link, const AVStream *video)
{
    return video != NULL && can_seek(video) &&
           av_seek_frame(link->input->format, video->index,
                         av_rescale_q(FFMAX(link->position - REORDER_US, 0), AV_TIME_BASE_Q,
                                      video->time_base),
                         AVSEEK_FLAG_BACKWARD) >= 0;
}

void yk_link_start(struct yk_link *link, struct yk_selection *selection)
{
    link->counted_wait = 0;
    if (link->input->is_hls) {
        yk_select_variant(selection, &link->ladder);
    } else {
        link->ladder.count = 0;
    }
    if (link->input->delivery == YK_DELIVERY_FILE) {
        const AVStream *video = yk_select_announced(selection, YK_TRACK_VIDEO);

        link->may_step_up = video != NULL && can_seek(video);
        link->is_switching = link->is_switching && seek(link, video);
        link->position = link->is_switching ? link->position : 0;
    } else {
        link->may_step_up = true;
    }
}

static void begin_switch(struct yk_link *link)
{
    link->is_switching = true;
    link->pace = (struct yk_pace){.is_slow = false};
}

bool yk_link_wants_switch(struct yk_link *link, const AVPacket *frame)
{
    int64_t now = av_gettime_relative();
    bool is_keyframe = (frame->flags & AV_PKT_FLAG_KEY) != 0;

    if ((link->pace.is_slow && yk_ladder_step_down(&link->ladder, now)) ||
        (is_keyframe && yk_ladder_review(&link->ladder, link->may_step_up, now))) {
        begin_switch(link);
    }
    return link->is_switching;
}

bool yk_link_has_played(const struct yk_link *link, const AVPacket *keyframe)
{
    return link->is_switching && keyframe->pts <= link->last_pts &&
           keyframe->pts > link->last_pts - OVERLAP_MAX_US;
}

void yk_link_note(struct yk_link *link, int64_t pts, int64_t duration, int64_t lag)
{
    /* What was downloaded in order to resume says nothing about the new variant. */
    int64_t busy = link->is_switching ? 0 : link->input->wait - link->counted_wait;

    yk_ladder_count(&link->ladder, busy, duration);
    link->counted_wait = link->input->wait;
    link->position += duration;
    link->is_switching = false;
    if (pts == AV_NOPTS_VALUE) {
        return;
    }
    if (pts > link->last_pts || pts < link->last_pts - REORDER_US) {
        link->last_pts = pts;
    }
    yk_pace_note(&link->pace, lag, av_gettime_relative());
    report(link);
}

bool yk_link_fail(struct yk_link *link)
{
    if (!yk_upstream_is_trickling(link->input)) {
        yk_pace_restart(&link->pace);
        return false;
    }
    yk_ladder_count(&link->ladder, link->input->wait - link->counted_wait, 0);
    if (!yk_ladder_step_down(&link->ladder, av_gettime_relative())) {
        return false;
    }
    begin_switch(link);
    return true;
}

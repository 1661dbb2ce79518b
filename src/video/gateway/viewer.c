#include "gateway/viewer.h"

#include <sys/param.h>

#define OUTBOX_MAX (2 * YK_BACKLOG_MAX)
#define FRAME_TIME_MAX (500 * YK_MS) /* a longer pause is the source's, not the browser's */
#define LATE (3 * YK_SECOND)         /* beyond the largest delay that the page chooses */
#define SKIP_MIN (1250 * YK_MS)      /* a smaller drop of the delay is jitter or faster playback */
#define STRAIN_MAX (5 * YK_SECOND)
#define STRAIN_STEP_MAX (2 * YK_SECOND) /* so that a single outage gives no warning */
#define STRAIN_DECAY 3                  /* seconds of a good picture that undo one of strain */

void yk_viewer_open(struct yk_viewer *viewer)
{
    yk_viewer_close(viewer);
    viewer->delivery = YK_DELIVERY_STARTING;
}

void yk_viewer_close(struct yk_viewer *viewer)
{
    yk_bytes_free(&viewer->outbox);
    *viewer = (struct yk_viewer){.sequence = viewer->sequence, .old_sequence = viewer->sequence};
}

void yk_viewer_switch(struct yk_viewer *viewer)
{
    viewer->old_sequence = viewer->sequence;
    viewer->has_shown = false;
    viewer->delay_ms = 0;
    viewer->pace = (struct yk_viewer_pace){0};
    viewer->report = (struct yk_page_report){.is_hidden = viewer->report.is_hidden};
}

/* ---- records */

static void make_room(struct yk_viewer *viewer, yk_time now)
{
    if (viewer->outbox.size > OUTBOX_MAX ||
        (viewer->outbox.size > 0 && now - viewer->queued_at >= YK_VIEWER_BEHIND_MAX)) {
        yk_bytes_free(&viewer->outbox);
        if (viewer->delivery != YK_DELIVERY_NONE) {
            viewer->delivery = YK_DELIVERY_SKIPPING;
        }
    }
    if (viewer->outbox.size == 0) {
        viewer->queued_at = now;
    }
}

void yk_viewer_send(struct yk_viewer *viewer, struct yk_record record, yk_time now)
{
    make_room(viewer, now);
    yk_record_write(&viewer->outbox, record);
}

void yk_viewer_offer(struct yk_viewer *viewer, struct yk_record record,
                     const struct yk_backlog *backlog, yk_time now)
{
    bool is_header = record.type == YK_RECORD_VIDEO_HEADER || record.type == YK_RECORD_AUDIO_HEADER;

    if (viewer->delivery == YK_DELIVERY_NONE) {
        return;
    }
    if (record.type == YK_RECORD_KEYFRAME || record.type == YK_RECORD_VIDEO) {
        yk_time pause = now - viewer->frame_at;

        viewer->unshown += pause < FRAME_TIME_MAX ? pause : FRAME_TIME_MAX;
        viewer->frame_at = now;
    }
    make_room(viewer, now);
    if (viewer->delivery == YK_DELIVERY_SKIPPING ? record.type == YK_RECORD_KEYFRAME : is_header) {
        viewer->delivery = YK_DELIVERY_STARTING;
    }
    if (viewer->delivery == YK_DELIVERY_RUNNING) {
        yk_record_write(&viewer->outbox, record);
    } else if (viewer->delivery == YK_DELIVERY_STARTING &&
               yk_backlog_replay(backlog, viewer->sequence + 1, &viewer->outbox)) {
        viewer->sequence++;
        viewer->delivery = YK_DELIVERY_RUNNING;
    }
}

/* ---- reports */

static bool has_moved(const struct yk_page_report *report, const struct yk_page_report *last)
{
    return report->frames > 0 &&
           (report->sequence != last->sequence ||
            (report->frames != last->frames && report->position_ms != last->position_ms));
}

/* More than three in five. A display of 30 Hz drops every other frame of 60, and looks fluent. */
static bool drops_most_frames(const struct yk_page_report *report,
                              const struct yk_page_report *last)
{
    int64_t shown = (int64_t)report->frames - last->frames;
    int64_t dropped = (int64_t)report->dropped_frames - last->dropped_frames;

    return report->sequence == last->sequence && shown > 0 && 2 * dropped > 3 * shown;
}

static void track_pace(struct yk_viewer_pace *pace, yk_time delay, bool drops_frames, yk_time now)
{
    yk_time elapsed = MIN(now - pace->moved_at, STRAIN_STEP_MAX);

    if (pace->delay >= delay + SKIP_MIN) {
        pace->strain += STRAIN_STEP_MAX;
    } else if (delay >= LATE || drops_frames) {
        pace->strain += elapsed;
    } else {
        pace->strain -= MIN(elapsed / STRAIN_DECAY, pace->strain);
    }
    pace->strain = MIN(pace->strain, STRAIN_MAX);
    pace->is_poor = pace->is_poor ? pace->strain > 0 : pace->strain == STRAIN_MAX;
    pace->moved_at = now;
    pace->delay = delay;
}

void yk_viewer_handle_report(struct yk_viewer *viewer, struct yk_page_report report,
                             const struct yk_backlog *backlog, yk_time now)
{
    uint64_t delay_ms = (uint64_t)MAX((int64_t)backlog->newest_ms - report.position_ms, 1);

    if (report.is_hidden != viewer->report.is_hidden) {
        yk_viewer_switch(viewer);
        viewer->delivery = report.is_hidden ? YK_DELIVERY_NONE : YK_DELIVERY_STARTING;
        viewer->unshown = 0;
    }
    if (report.sequence <= viewer->old_sequence || report.sequence > viewer->sequence) {
        report = (struct yk_page_report){.is_hidden = report.is_hidden};
    }
    if (has_moved(&report, &viewer->report)) {
        track_pace(&viewer->pace, delay_ms * YK_MS, drops_most_frames(&report, &viewer->report),
                   now);
        if (delay_ms < YK_VIEWER_DELAY_MAX_MS) {
            viewer->has_shown = true;
            viewer->unshown = 0;
            viewer->delay_ms = delay_ms;
        }
    }
    viewer->report = report;
    viewer->reported_at = now;
}

void yk_viewer_update(struct yk_viewer *viewer, bool is_live, yk_time now)
{
    yk_time silence = now - viewer->reported_at;

    viewer->is_slow =
        is_live && viewer->pace.is_poor && now - viewer->pace.moved_at < YK_VIEWER_GONE;
    if (viewer->report.is_hidden) {
        viewer->state = YK_VIEWER_HIDDEN;
    } else if (viewer->reported_at == 0 || silence >= YK_VIEWER_GONE) {
        viewer->state = YK_VIEWER_ABSENT;
    } else if (viewer->is_slow || silence >= YK_VIEWER_BEHIND_MAX ||
               (is_live && viewer->unshown >= YK_VIEWER_BEHIND_MAX)) {
        viewer->state = YK_VIEWER_STALLED;
    } else if (viewer->has_shown || !is_live) {
        viewer->state = YK_VIEWER_VISIBLE;
    } /* otherwise the browser is starting, which proves nothing yet */
}

bool yk_viewer_has_left(const struct yk_viewer *viewer, yk_time now)
{
    return viewer->report.is_hidden ||
           (viewer->reported_at != 0 && now - viewer->reported_at >= YK_VIEWER_GONE);
}

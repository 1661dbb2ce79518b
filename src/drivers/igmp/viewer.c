#include "drivers/igmp/viewer.h"

#include <string.h>

#include "media/reception.h"

void yk_igmp_viewer_new_stream(struct yk_igmp_viewer *viewer)
{
    viewer->accepted.unplayable_video[0] = viewer->accepted.unplayable_audio[0] = '\0';
    viewer->picture_ms = 0;
}

static bool is_same(const struct yk_screen_viewer *a, const struct yk_screen_viewer *b)
{
    return a->state == b->state && a->is_slow == b->is_slow &&
           a->is_sound_blocked == b->is_sound_blocked &&
           strcmp(a->unplayable_video, b->unplayable_video) == 0 &&
           strcmp(a->unplayable_audio, b->unplayable_audio) == 0;
}

bool yk_igmp_viewer_update(struct yk_igmp_viewer *viewer, struct yk_screen_facts *facts,
                           yk_time now)
{
    bool awaits_frame = viewer->latest.state == YK_VIEWER_VISIBLE && facts->picture_ms == 0 &&
                        viewer->picture_ms != 0 && facts->still_ms < YK_STILL_MS &&
                        viewer->latest.unplayable_video[0] == '\0';
    bool is_changed =
        !awaits_frame && !is_same(&viewer->latest, &viewer->accepted) &&
        now >= yk_allowance_next(&viewer->changes, YK_VIEWER_INTERVAL, YK_VIEWER_BURST);

    if (is_changed) {
        yk_allowance_use(&viewer->changes, YK_VIEWER_INTERVAL, now);
        viewer->accepted = viewer->latest;
    }
    if (viewer->accepted.unplayable_video[0] != '\0' || facts->trouble[0] != '\0' ||
        facts->generation == 0) {
        viewer->picture_ms = 0;
    } else if (facts->picture_ms != 0 && viewer->latest.unplayable_video[0] == '\0') {
        viewer->picture_ms = facts->picture_ms;
    }
    facts->picture_ms = viewer->picture_ms;
    return is_changed;
}

bool yk_igmp_viewer_track_use(struct yk_igmp_viewer *viewer, bool is_used, yk_time blank_after,
                              yk_time now)
{
    bool was_idle = viewer->is_idle;

    if (is_used || viewer->used_at == 0) {
        viewer->used_at = now;
    }
    viewer->is_idle = blank_after != 0 && now - viewer->used_at >= blank_after;
    return viewer->is_idle != was_idle;
}

enum yk_fault yk_igmp_viewer_caution(const struct yk_igmp_viewer *viewer)
{
    static const enum yk_fault cautions[YK_VIEWER_STATE_END] = {
        [YK_VIEWER_ABSENT] = YK_FAULT_BROWSER_CLOSED,
        [YK_VIEWER_HIDDEN] = YK_FAULT_BROWSER_HIDDEN,
        [YK_VIEWER_STALLED] = YK_FAULT_BROWSER_STALLED};

    return viewer->accepted.is_slow ? YK_FAULT_BROWSER_SLOW : cautions[viewer->accepted.state];
}

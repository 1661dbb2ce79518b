#include "screen/ts/timing.h"

#include <bitstream/mpeg/ts.h>

#define VIDEO_MARGIN_S 0.025 /* for decoding */
#define AUDIO_MARGIN_S 0.035 /* for decoding and the sound card */
#define HELD_MARGIN_S 0.015  /* for decoding in hardware */
#define PARSER_MAX_S 0.5     /* slides are shown as soon as they can be */
#define MOTION_MAX_S 0.05    /* between frames */

static double held_time(const struct yk_timing *timing, const struct yk_pid *pid)
{
    return timing->held_frames * yk_pid_interval(pid);
}

/* yoke's encoder slows down for a still picture, but follows each change with frames at the full
 * rate. Only repeats are late then, and they must not raise the hold. */
static void see_interval(struct yk_timing *timing, double interval)
{
    if (!timing->marker.sends_key_frames || interval < MOTION_MAX_S ||
        timing->motion_interval == 0 || interval < timing->motion_interval) {
        timing->motion_interval = interval;
    }
}

/* From the arrival of a frame's data until the decoder returns it. */
static double decoding_time(const struct yk_timing *timing)
{
    double time = timing->held_frames * timing->motion_interval + HELD_MARGIN_S;

    return time < VIDEO_MARGIN_S ? VIDEO_MARGIN_S : time < PARSER_MAX_S ? time : PARSER_MAX_S;
}

static void handle_video(struct yk_timing *timing, const uint8_t *packet, bool has_jumped,
                         yk_time at)
{
    const struct yk_pid *pid = yk_pids_find(timing->selector->pids, ts_get_pid(packet));
    bool is_whole = timing->has_marker && timing->marker.has_whole_frames;
    double parsing;

    if (has_jumped || timing->video != pid->number) {
        timing->clock.count = 0;
        timing->clock.elapsed = 0;
        timing->video = pid->number;
    }
    if (pid->stamped_at == 0) {
        return;
    }
    if (ts_get_unitstart(packet)) {
        yk_clock_frame(&timing->clock, pid->timestamp, at);
        see_interval(timing, yk_pid_interval(pid));
    }
    if (is_whole) {
        yk_clock_limit(&timing->clock, pid->timestamp - decoding_time(timing), at);
    } else if (ts_get_unitstart(packet)) {
        parsing = (YK_PARSER_FRAMES - timing->has_marker) * yk_pid_interval(pid);
        timing->video_ready = pid->timestamp - parsing - held_time(timing, pid);
        parsing = parsing < PARSER_MAX_S ? parsing : PARSER_MAX_S;
        yk_clock_limit(&timing->clock, pid->timestamp - parsing - decoding_time(timing), at);
    }
}

void yk_timing_handle(struct yk_timing *timing, const uint8_t *packet, bool has_jumped, yk_time at)
{
    const struct yk_selector *selector = timing->selector;
    uint16_t number = ts_get_pid(packet);

    if (number == 0 || !ts_has_payload(packet)) {
        return;
    }
    if (number == selector->tracks[YK_SLOT_VIDEO].pid) {
        handle_video(timing, packet, has_jumped, at);
    } else if (number == selector->tracks[YK_SLOT_AUDIO].pid) {
        const struct yk_pid *pid = yk_pids_find(selector->pids, number);

        if (pid->stamped_at != 0 && yk_selector_is_in_sync(selector, number)) {
            yk_clock_limit(&timing->clock, pid->timestamp - AUDIO_MARGIN_S, at);
        }
    }
}

void yk_timing_mark(struct yk_timing *timing, struct yk_marker marker)
{
    timing->has_marker = true;
    timing->marker = marker;
    if (marker.has_whole_frames) {
        const struct yk_pid *pid = yk_pids_find(timing->selector->pids, timing->video);

        timing->video_ready = pid->timestamp - held_time(timing, pid);
    }
}

static bool has_audio(const struct yk_timing *timing)
{
    return timing->selector->tracks[YK_SLOT_AUDIO].pid != 0;
}

/* A tile's hold must not depend on its audio track, which screens choose and reject on their own. */
static double wanted_hold(const struct yk_timing *timing)
{
    const struct yk_screen_selection *selection = &timing->selector->preferences.selection;
    bool is_tile = yk_tile_is_set(selection->tile);
    unsigned ms = selection->has_hold            ? selection->hold_ms
                  : timing->has_marker           ? timing->marker.hold_ms
                  : is_tile || has_audio(timing) ? YK_HOLD_SOUND_MS
                                                 : YK_HOLD_SILENT_MS;

    return (is_tile && ms < YK_HOLD_WALL_MS ? YK_HOLD_WALL_MS : ms) / 1000.0;
}

bool yk_timing_is_immediate(const struct yk_timing *timing)
{
    return wanted_hold(timing) == 0 && !has_audio(timing);
}

double yk_timing_hold(const struct yk_timing *timing)
{
    return yk_timing_is_immediate(timing) ? 0 : yk_clock_hold(&timing->clock, wanted_hold(timing));
}

/* With frames further apart than the hold, a late player has no later frame to catch up with. But
 * it could have shown the newest one when that arrived. */
double yk_timing_ready(const struct yk_timing *timing, yk_time now)
{
    const struct yk_pid *pid = yk_pids_find(timing->selector->pids, timing->video);
    double waited = (double)(int64_t)(now - pid->stamped_real) / YK_SECOND - VIDEO_MARGIN_S;
    bool has_waited =
        timing->marker.has_whole_frames && !yk_timing_is_immediate(timing) && waited > 0;

    return timing->video_ready + (has_waited ? waited : 0);
}

double yk_timing_position(const struct yk_timing *timing, yk_time now)
{
    return yk_timing_is_immediate(timing)
               ? timing->video_ready
               : yk_clock_position(&timing->clock, wanted_hold(timing), now);
}

/* timing.h - feeds the stream clock from the chosen tracks, and chooses the hold. */
#pragma once

#include "media/inband.h"
#include "screen/ts/clock.h"
#include "screen/ts/selector.h"

/* For senders without markers. They may send in bursts, and FFmpeg collects up to 350 ms of audio
 * in one packet. */
#define YK_HOLD_SILENT_MS 200
#define YK_HOLD_SOUND_MS 450
/* The shortest hold of a tile. Without one, each screen would add its own decoding time. */
#define YK_HOLD_WALL_MS 85
/* Without markers, the demuxer and the parser each find the end of a frame at the next one. */
#define YK_PARSER_FRAMES 2

struct yk_timing {
    const struct yk_selector *selector;
    struct yk_clock clock;
    uint16_t video;  /* the PID that the clock follows */
    bool has_marker; /* the sender is yoke's encoder */
    struct yk_marker marker;
    unsigned held_frames;   /* that the decoder returns only when later ones arrive */
    double video_ready;     /* the newest timestamp that the player has all data for */
    double motion_interval; /* between frames, apart from the repeats of a still picture */
};

/* Handles an unscrambled packet of any PID, after pids.h. */
void yk_timing_handle(struct yk_timing *timing, const uint8_t *packet, bool has_jumped, yk_time at);
void yk_timing_mark(struct yk_timing *timing, struct yk_marker marker);

/* True when frames are shown as they arrive. */
bool yk_timing_is_immediate(const struct yk_timing *timing);
/* Seconds from the arrival of a frame to its display. */
double yk_timing_hold(const struct yk_timing *timing);
/* How far the player could be by now. */
double yk_timing_ready(const struct yk_timing *timing, yk_time now);
/* The timestamp that is due. */
double yk_timing_position(const struct yk_timing *timing, yk_time now);

/* watchdog.h - compares what the player was given with what it plays, and decides on recovery. It
 * counts only time in which data arrives, so a source that starts late or pauses is left alone.
 * Does no I/O and has no clock. */
#pragma once

#include "screen/receiver.h"

/* How far the player is with the current stream. Positions are timestamps in seconds. */
struct yk_progress {
    bool has_frame;   /* it has decoded one */
    bool is_playing;  /* `video` is valid */
    bool is_paused;   /* until its position is due */
    bool uses_audio;  /* so the video waits for it */
    bool has_samples; /* it has decoded audio */
    bool has_captions;
    double video, audio;
    uint64_t dropped;    /* frames of this stream that were not drawn */
    double decoded_rate; /* frames per second, with those of the deinterlacer */
    double display_rate; /* 0: unknown */
};

struct yk_recovery {
    bool restart; /* at the next keyframe, unless the next advice withdraws it */
    bool reject_audio;
    bool is_stalled; /* the restart is for video that has stopped, and is not just slow */
};

/* Zero this for each order. */
struct yk_watchdog {
    yk_time checked_at, flow;
    unsigned failures; /* consecutive streams that got stuck */
    yk_time slow_until;
    unsigned slow_periods;     /* consecutive */
    double busy, played;       /* seconds with frames waiting, and seconds of video shown in them */
    double watched, dropped;   /* seconds of play, and frames that the display could have shown */
    double late;               /* seconds that live video was behind; decays */
    unsigned dropping_periods; /* consecutive */

    struct yk_watched_stream {
        struct yk_progress progress;
        uint64_t frames;                    /* supplied when the video last moved */
        double age, video_idle, audio_idle; /* seconds */
        double backlog;                     /* seconds that are overdue, smoothed */
        bool is_busy, is_stuck, has_audio_moved;
    } stream;
};

/* Call this when the player loads another stream of the same order. */
void yk_watchdog_next_stream(struct yk_watchdog *watchdog);
/* Call this with each new `progress`, several times a second. */
struct yk_recovery yk_watchdog_check(struct yk_watchdog *watchdog, const struct yk_supply *supply,
                                     const struct yk_progress *progress, yk_time now);
/* True when the player has recently and repeatedly been slower than real time. */
bool yk_watchdog_is_slow(const struct yk_watchdog *watchdog, yk_time now);
/* Discards all evidence that the player is slow. */
void yk_watchdog_forget_slowness(struct yk_watchdog *watchdog);
/* True when frames arrive, but none comes out of the decoder. */
bool yk_watchdog_is_undecodable(const struct yk_watchdog *watchdog, bool has_errors);

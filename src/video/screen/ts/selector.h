/* selector.h - chooses the program and tracks to play, from what the tables declare and what really
 * arrives, or names the reason why there is nothing to show. Times are on the flow clock. */
#pragma once

#include "media/protocol.h"
#include "screen/ts/tables.h"

#define YK_AUDIO_SKEW_MAX_S 3.0 /* audio further from the video than this is not played */

enum yk_slot {
    YK_SLOT_VIDEO,
    YK_SLOT_AUDIO,
    YK_SLOT_SUBTITLES,
    YK_SLOT_END = YK_SLOT_SUBTITLES + 6
};

struct yk_preferences {
    struct yk_screen_selection selection;
    unsigned audio_track; /* position among the program's audio tracks, from 1; 0: automatic */
    enum yk_codec avoided_codec; /* decides only between otherwise equal audio tracks */
};

struct yk_selector {
    const struct yk_tables *tables;
    const struct yk_pids *pids;
    struct yk_preferences preferences;

    uint16_t program; /* 0: none, or a stream without tables */
    yk_time program_at;
    struct yk_track tracks[YK_SLOT_END];
    bool has_bad_audio; /* audio arrives, but none of it can be played */
    /* Why there is no video to play: NO_VIDEO, SCRAMBLED and so on. */
    enum yk_fault fault;

    struct yk_track rejected; /* audio that the player could not decode */
    yk_time rejected_at;
    unsigned rejections;
};

/* Chooses again. While video `is_playing`, new audio has to arrive steadily before it is chosen. */
void yk_selector_update(struct yk_selector *selector, bool is_playing);
/* Avoids the chosen audio track for a time that grows with each call. */
void yk_selector_reject_audio(struct yk_selector *selector);
/* Seconds by which an audio PID arrives after the chosen video; 0: unknown. */
double yk_selector_audio_lag(const struct yk_selector *selector, uint16_t pid);
bool yk_selector_is_in_sync(const struct yk_selector *selector, uint16_t pid);
/* Writes what there is to add to the fault's own text, or "". */
void yk_selector_explain(const struct yk_selector *selector, char *out, size_t capacity);

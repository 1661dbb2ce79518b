/* picture.h - the window on the screen, drawn by libmpv. Only yk_picture_open waits for mpv,
 * because mpv's core may hang: all other functions send requests, and the answers come as
 * events. */
#pragma once

#include "base/refusal.h"
#include "screen/decoder_guard.h"
#include "screen/fallback.h"
#include "screen/feed.h"
#include "screen/hardware.h"
#include "screen/overlay.h"
#include "screen/servo.h"
#include "screen/sound.h"
#include "screen/view.h"
#include "screen/window_place.h"

struct mpv_event_log_message;
struct mpv_handle;

/* What mpv has reported. The caller clears it. */
struct yk_picture_reports {
    bool has_progress;
    bool has_underrun;   /* of the sound card */
    bool has_no_packets; /* the decoders have taken all that the demuxer has read */
    bool has_position[YK_SLOT_SUBTITLES];
    double positions[YK_SLOT_SUBTITLES]; /* of video and audio, at this moment */
};

struct yk_picture {
    struct mpv_handle *mpv;
    struct yk_feed *feed;
    int wake;           /* an eventfd, readable when mpv has events */
    int logo;           /* an open image file, shown when there is no stream */
    bool is_logo_plain; /* so it may be stretched; the caller sets this */

    uint64_t stream;   /* the feed's stream that is loaded or expected; 0: the logo */
    bool is_expecting; /* it is not loaded yet */
    uint64_t replaced; /* the newest stream that the last load command ends */
    unsigned loads;    /* load commands without an answer yet */
    int64_t entry;     /* mpv's number of the last loaded entry */
    int64_t begun;     /* mpv's number of the entry that it has started */
    bool plays;        /* the last loaded entry is playing */
    bool is_seen;      /* its first picture is shown */
    yk_time loaded_at, seen_at, moved_at;
    yk_time nudged_at;
    yk_time asked_at; /* time of the unanswered questions; 0: all are answered */
    struct yk_progress progress;
    struct yk_picture_reports reports;
    struct yk_pace pace; /* that mpv was told */
    bool is_dropping;    /* the same */
    bool is_deinterlacing, has_dropped_audio;
    bool is_unfiltered; /* YK_FETCH_FILTER has failed in this entry, so the crop may be missing */
    bool is_oversized;  /* the decoder refused the frame size */
    double delay;       /* seconds from the newest data to the picture, smoothed; 0: not known */
    struct yk_overlay overlay;
    struct yk_view view;

    struct yk_preferences preferences; /* from the user's options for mpv */
    bool is_audio_disabled, is_muted;
    bool always_drops; /* the user prefers a frame of delay to mpv's latency hacks */
    double full_volume;
    struct yk_fallback fallback;
    struct yk_decoder_support decoders;
    struct yk_decoder_guard guard;
    struct yk_sound sound;

    /* Only those that mpv knows are set. */
    struct yk_screen_facts facts;
};

/* Opens the window and waits for it. The caller keeps `logo`. */
bool yk_picture_open(struct yk_picture *picture, struct yk_feed *feed, int logo,
                     const struct yk_window_place *place, const struct yk_player_options *options,
                     struct yk_refusal *why);
/* Turns to the feed's newest stream. The last picture stays until that has one. */
void yk_picture_expect(struct yk_picture *picture, yk_time now);
/* Loads the expected stream, once its start shows how it has to be read. */
void yk_picture_play(struct yk_picture *picture, const struct yk_screen_selection *selection,
                     bool has_whole_frames, struct yk_pace pace);
/* Call this at the end of a stream, with the seconds that were left to play. */
void yk_picture_add_threads_if_late(struct yk_picture *picture, double backlog, yk_time now);
/* Call this when the watchdog finds that the video has stopped. */
void yk_picture_see_stall(struct yk_picture *picture, yk_time now);
/* True if a hardware decoder may be the reason why mpv hangs. */
bool yk_picture_suspects_decoder(const struct yk_picture *picture);
/* Plays the rest of this stream without its audio. May be called repeatedly. */
void yk_picture_drop_audio(struct yk_picture *picture);
/* May be called repeatedly. */
void yk_picture_set_pace(struct yk_picture *picture, struct yk_pace pace);
/* Sets whether late frames are dropped. May be called repeatedly. */
void yk_picture_set_dropping(struct yk_picture *picture, bool is_dropping);
/* Shows the logo. */
void yk_picture_stop(struct yk_picture *picture, yk_time now);
/* Sets volume and rotation, also of later streams. */
void yk_picture_set_output(struct yk_picture *picture, const struct yk_screen_output *output);
/* Handles the events of mpv. */
void yk_picture_turn(struct yk_picture *picture, yk_time now);
/* Call this often, also when mpv has no events. */
void yk_picture_prevent_hang(struct yk_picture *picture, yk_time now);
/* Handles one log message, for a caller that reads mpv's events itself. */
void yk_picture_handle_log(struct yk_picture *picture, const struct mpv_event_log_message *message);
/* Call this several times a second: it asks mpv for its position. Returns
 * false when mpv hangs. */
bool yk_picture_tick(struct yk_picture *picture, yk_time now);

/* sound.h - chooses mpv's audio device, and tries it again while it is gone. Only
 * yk_sound_init waits for mpv. */
#pragma once

#include <sys/stat.h>

#include "screen/fallback.h"
#include "screen/hdmi.h"

#define YK_SOUND_ERROR_MAX 100

struct mpv_event_log_message;
struct mpv_handle;

struct yk_sound {
    struct mpv_handle *mpv;
    struct yk_fallback *fallback;

    bool follows_tv;
    char displays[100];          /* that show the window, for yk_hdmi_choose */
    char tv[YK_HDMI_DEVICE_MAX]; /* the device in use; "": no TV was found yet */
    bool is_tv_matched;

    /* Why the device did not open for the current entry; YK_PLAYBACK_UNKNOWN: no failure. */
    enum yk_playback_state failure;
    char error[YK_SOUND_ERROR_MAX]; /* the first error of mpv's audio output in that attempt */
    bool needs_retry;               /* mpv has dropped the audio track */
    bool is_reopening;              /* mpv was told to, and has not reported its device since */
    yk_time due;                    /* the next search for a TV, and the next attempt */

    struct stat folder; /* /dev/snd, as last seen */
    bool is_shut_out;   /* that folder is newer than the sandbox, so only a new player can use it */
};

/* `output` is the screen's audio_output, or NULL. `sound` keeps `fallback`. */
void yk_sound_init(struct yk_sound *sound, struct mpv_handle *mpv, struct yk_fallback *fallback,
                   const char *output);
/* `displays` is mpv's "display-names". */
void yk_sound_set_displays(struct yk_sound *sound, const char *displays);
/* Call this when mpv starts an entry, for which it tries the device by itself. */
void yk_sound_start(struct yk_sound *sound);
/* Returns false if the error message is not about the audio device. */
bool yk_sound_handle_error(struct yk_sound *sound, const struct mpv_event_log_message *message);
/* `driver` is mpv's "current-ao", or "". Returns the state to report. */
enum yk_playback_state yk_sound_update(struct yk_sound *sound, const char *driver);
/* Call this several times a second. `is_wanted`: the current entry's audio should play. */
void yk_sound_tick(struct yk_sound *sound, bool is_wanted, yk_time now);

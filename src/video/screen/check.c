#include "screen/check.h"

#include <mpv/client.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TIMEOUT_S 10.0

/* Two grey pictures of 640x360 in H.264, as ffmpeg's libx264 makes them. */
#define SAMPLE                                                                         \
    "hex://"                                                                           \
    "00000001674d401ed900a02ff97011000003000100000300328f162e480000000168ebc3cb200000" \
    "0165888404bffee8c9fccb2d4d2674de439242d69c7308f474c3abd4728f90da3117944430000003" \
    "00000300000303000e80b1a5d6440375e000001920035e12d09a87505c06a0778a08ea14c2004000" \
    "0003000003000003000003000003005bc100000001419a3b104ffffeb52a8000000300001d50"
#define SILENCE "av://lavfi:anullsrc=d=1"

static const mpv_event *next_event(struct yk_picture *picture, double timeout_s)
{
    const mpv_event *event = mpv_wait_event(picture->mpv, timeout_s);

    if (event->event_id == MPV_EVENT_LOG_MESSAGE) {
        yk_picture_handle_log(picture, event->data);
    }
    return event;
}

/* Plays it until its first picture or sound, or until it has failed. False after a timeout. */
static bool play(struct yk_picture *picture, const char *url)
{
    const char *command[] = {"loadfile", url, NULL};
    const mpv_event *event;
    bool has_begun = false; /* before that, the one played before ends */

    mpv_command_async(picture->mpv, 0, command);
    do {
        event = next_event(picture, TIMEOUT_S);
        if (event->event_id == MPV_EVENT_NONE) {
            return false;
        }
        has_begun |= event->event_id == MPV_EVENT_START_FILE;
    } while (!has_begun || (event->event_id != MPV_EVENT_PLAYBACK_RESTART &&
                            event->event_id != MPV_EVENT_END_FILE));
    while (event->event_id != MPV_EVENT_NONE) { /* mpv delivers log messages after other events */
        event = next_event(picture, 0);
    }
    return true;
}

/* Copies a property; "" when it has no value now. */
static const char *read_property(mpv_handle *mpv, const char *name, char out[64])
{
    char *value = mpv_get_property_string(mpv, name);

    snprintf(out, 64, "%s", value != NULL ? value : "");
    mpv_free(value);
    return out;
}

/* Tries the same devices as a stream would. */
static void play_silence(struct yk_picture *picture)
{
    play(picture, SILENCE);
    if (picture->sound.needs_retry && picture->sound.failure == YK_PLAYBACK_UNKNOWN) {
        yk_sound_start(&picture->sound); /* with the fallback */
        play(picture, SILENCE);
    }
}

static void print_sound(struct yk_picture *picture)
{
    char driver[64], device[64], track[64], problem[YK_PLAYBACK_TEXT_MAX];

    if (strcmp(read_property(picture->mpv, "options/aid", track), "no") == 0) {
        printf("sound: none: disabled with --mpv audio=no\n");
        return;
    }
    play_silence(picture);
    read_property(picture->mpv, "audio-device", device);
    if (read_property(picture->mpv, "current-ao", driver)[0] != '\0') {
        printf("sound: %s, device \"%s\"\n", driver, device);
        return;
    }
    if (!yk_playback_describe(problem, YK_PLAYBACK_SOUND, picture->sound.failure)) {
        yk_playback_describe(problem, YK_PLAYBACK_SOUND, YK_PLAYBACK_FAILED);
    }
    printf("sound: none: \"%s\" cannot be opened; %s", device, problem);
    if (picture->sound.error[0] != '\0') {
        printf(" [mpv: %s]", picture->sound.error);
    }
    printf("\n");
}

/* Names a TV that this screen does not use for audio. */
static void print_tv(const struct yk_picture *picture)
{
    struct yk_hdmi hdmi;
    const struct yk_hdmi_tv *tv;

    yk_hdmi_survey(&hdmi, "");
    tv = yk_hdmi_choose(&hdmi, picture->sound.displays).tv;
    if (tv != NULL && !picture->sound.follows_tv) {
        printf("tv: audio device \"%s\"; a screen with \"audio_output\": \"hdmi\" uses it; check "
               "that with --audio hdmi\n",
               tv->device);
    } else if (tv == NULL && picture->sound.follows_tv) {
        printf("tv: none with audio; the default device is used until one is connected\n");
    }
}

static bool has_picture(mpv_handle *mpv)
{
    char width[64];

    return read_property(mpv, "video-params/w", width)[0] != '\0';
}

static void print_software(const struct yk_picture *picture, enum yk_playback_state cause)
{
    char problem[YK_PLAYBACK_TEXT_MAX];

    if (yk_playback_describe(problem, YK_PLAYBACK_DECODING, cause)) {
        printf("decoder: software; %s\n", problem);
    } else if (picture->decoders.has_device) {
        printf("decoder: software; this host has no hardware decoder for H.264\n");
    } else {
        printf("decoder: software; hardware decoding is disabled with --mpv hwdec=no\n");
    }
}

/* Returns false when mpv hangs. */
static bool print_decoder(struct yk_picture *picture)
{
    enum yk_playback_state cause = picture->decoders.software_cause;
    char hardware[64];

    mpv_set_property_string(picture->mpv, "demuxer-lavf-format", "h264");
    if (!play(picture, SAMPLE) && picture->decoders.has_device) {
        print_software(picture, YK_PLAYBACK_HUNG);
        return false;
    }
    if (!has_picture(picture->mpv) && picture->decoders.has_device) {
        cause = YK_PLAYBACK_HUNG;
        mpv_set_property_string(picture->mpv, "hwdec", "no");
        play(picture, SAMPLE);
    }
    read_property(picture->mpv, "hwdec-current", hardware);
    if (!has_picture(picture->mpv)) {
        printf("decoder: none for H.264; install a build of FFmpeg's libavcodec that has one\n");
    } else if (hardware[0] != '\0' && strcmp(hardware, "no") != 0) {
        printf("decoder: %s\n", hardware);
    } else {
        print_software(picture, cause);
    }
    return true;
}

/* Its size is known when there was a picture. */
static void print_output(mpv_handle *mpv)
{
    const char *display = getenv("DISPLAY");
    bool has_server = display != NULL && display[0] != '\0';
    char output[64], width[64], height[64];

    if (strcmp(read_property(mpv, "current-vo", output), "null") == 0) {
        printf("output: null; no window was opened, so the display was not tested\n");
        return;
    }
    printf("output: %s, %sx%s, %s%s\n", output, read_property(mpv, "osd-width", width),
           read_property(mpv, "osd-height", height), has_server ? "X server " : "DRM/KMS",
           has_server ? display : "");
}

/* A desktop's settings belong to its user, so the player can neither read nor change them. */
static void print_desktop(enum yk_desktop desktop)
{
    if (desktop == YK_DESKTOP_GNOME) {
        printf("desktop: GNOME blanks the screen and suspends the host, also during video; unless "
               "you have done so, run as the desktop's user:\n"
               "  gsettings set org.gnome.desktop.session idle-delay 0\n"
               "  gsettings set org.gnome.settings-daemon.plugins.power sleep-inactive-ac-type "
               "nothing\n");
    } else if (desktop == YK_DESKTOP_OTHER) {
        printf("desktop: it may blank the screen or suspend the host, also during video; disable "
               "blanking, the screen lock and automatic suspend in its settings\n");
    }
}

void yk_screen_check(struct yk_picture *picture, enum yk_desktop desktop)
{
    print_sound(picture);
    print_tv(picture);
    if (print_decoder(picture)) {
        print_output(picture->mpv);
    }
    print_desktop(desktop);
}

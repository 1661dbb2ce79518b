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

/* Plays it until its first picture or sound, or until it has failed. */
static void play(struct yk_picture *picture, const char *url)
{
    const char *command[] = {"loadfile", url, NULL};
    const mpv_event *event;
    bool has_begun = false; /* before that, the one played before ends */

    mpv_command(picture->mpv, command);
    do {
        event = next_event(picture, TIMEOUT_S);
        has_begun |= event->event_id == MPV_EVENT_START_FILE;
    } while (event->event_id != MPV_EVENT_NONE &&
             (!has_begun || (event->event_id != MPV_EVENT_PLAYBACK_RESTART &&
                             event->event_id != MPV_EVENT_END_FILE)));
    while (event->event_id != MPV_EVENT_NONE) { /* mpv delivers log messages after other events */
        event = next_event(picture, 0);
    }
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
    const char *device;

    play(picture, SILENCE);
    device = yk_fallback_sound_device(&picture->fallback, picture->sound_failure);
    if (device != NULL) {
        picture->sound_error[0] = '\0';
        mpv_set_property_string(picture->mpv, "audio-device", device);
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
    if (!yk_playback_describe(problem, YK_PLAYBACK_SOUND, picture->sound_failure)) {
        yk_playback_describe(problem, YK_PLAYBACK_SOUND, YK_PLAYBACK_FAILED);
    }
    printf("sound: none: \"%s\" cannot be opened; %s", device, problem);
    if (picture->sound_error[0] != '\0') {
        printf(" [mpv: %s]", picture->sound_error);
    }
    printf("\n");
}

static void print_decoder(struct yk_picture *picture)
{
    char hardware[64], width[64], problem[YK_PLAYBACK_TEXT_MAX];

    mpv_set_property_string(picture->mpv, "demuxer-lavf-format", "h264");
    play(picture, SAMPLE);
    read_property(picture->mpv, "hwdec-current", hardware);
    if (read_property(picture->mpv, "video-params/w", width)[0] == '\0') {
        printf("decoder: none for H.264; install a build of FFmpeg's libavcodec that has one\n");
    } else if (hardware[0] != '\0' && strcmp(hardware, "no") != 0) {
        printf("decoder: %s\n", hardware);
    } else if (yk_playback_describe(problem, YK_PLAYBACK_DECODING, picture->software_cause)) {
        printf("decoder: software; %s\n", problem);
    } else {
        printf("decoder: software; hardware decoding is disabled with --mpv hwdec=no\n");
    }
}

/* Its size is known when there was a picture. */
static void print_output(mpv_handle *mpv)
{
    const char *display = getenv("DISPLAY");
    bool has_server = display != NULL && display[0] != '\0';
    char output[64], width[64], height[64];

    printf("output: %s, %sx%s, %s%s\n", read_property(mpv, "current-vo", output),
           read_property(mpv, "osd-width", width), read_property(mpv, "osd-height", height),
           has_server ? "X server " : "DRM/KMS", has_server ? display : "");
}

void yk_screen_check(struct yk_picture *picture)
{
    print_sound(picture);
    print_decoder(picture);
    print_output(picture->mpv);
}

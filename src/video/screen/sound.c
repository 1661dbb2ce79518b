#include "screen/sound.h"

#include <alsa/asoundlib.h>
#include <mpv/client.h>
#include <stdio.h>
#include <string.h>

#include "media/audio_output.h"
#include "media/protocol.h"
#include "screen/hardware.h"
#include "screen/loader.h"
#include "screen/question.h"

#define ROOT ""
#define FOLDER "/dev/snd"
#define PERIOD (3 * YK_SECOND)
#define ALSA "alsa/"
#define DEVICE_MAX (sizeof ALSA + YK_AUDIO_OUTPUT_MAX)

/* ---- the device */

/* Returns true and mpv's name of the device when it has changed. A TV that disappears keeps its
 * device: many do in standby, and the audio must not move to the host's loudspeaker or to another
 * screen's TV meanwhile. */
static bool find_new_tv(struct yk_sound *sound, char device[DEVICE_MAX])
{
    struct yk_hdmi hdmi;
    struct yk_hdmi_choice choice;

    yk_hdmi_survey(&hdmi, ROOT);
    choice = yk_hdmi_choose(&hdmi, sound->displays);
    if (choice.tv == NULL || (sound->is_tv_matched && !choice.is_matched)) {
        return false;
    }
    sound->is_tv_matched = choice.is_matched;
    if (strcmp(choice.tv->device, sound->tv) == 0) {
        return false;
    }
    yk_hdmi_unmute(choice.tv, ROOT);
    memcpy(sound->tv, choice.tv->device, sizeof sound->tv);
    snprintf(device, DEVICE_MAX, ALSA "%s", sound->tv);
    sound->fallback->may_change_device = false;
    return true;
}

void yk_sound_set_displays(struct yk_sound *sound, const char *displays)
{
    snprintf(sound->displays, sizeof sound->displays, "%s", displays);
}

/* Without an X server, only the option names the output, perhaps after a card's number: "1.DP-1". */
static void read_displays(struct yk_sound *sound)
{
    char *names = mpv_get_property_string(sound->mpv, "display-names");

    if (names == NULL) {
        names = mpv_get_property_string(sound->mpv, "drm-connector");
    }
    if (names != NULL) {
        yk_sound_set_displays(sound, names + strspn(names, "0123456789."));
    }
    mpv_free(names);
}

void yk_sound_init(struct yk_sound *sound, mpv_handle *mpv, struct yk_fallback *fallback,
                   const char *output)
{
    char device[DEVICE_MAX];

    *sound = (struct yk_sound){.mpv = mpv, .fallback = fallback};
    (void)stat(FOLDER, &sound->folder);
    read_displays(sound);
    if (output == NULL || fallback->has_device_option) {
        return;
    }
    sound->follows_tv = yk_audio_output_is_tv(output);
    if (!sound->follows_tv) {
        snprintf(device, sizeof device, ALSA "%s", yk_audio_output_device(output));
        fallback->may_change_device &= strcmp(device, ALSA "default") == 0;
    }
    if (!sound->follows_tv || find_new_tv(sound, device)) {
        mpv_set_property_string(mpv, "audio-device", device);
    }
}

/* ---- failures */

void yk_sound_start(struct yk_sound *sound)
{
    sound->failure = YK_PLAYBACK_UNKNOWN;
    sound->error[0] = '\0';
    sound->needs_retry = false;
}

/* A fallback is tried at once, and its predecessor's failure is not reported. */
static void handle_failure(struct yk_sound *sound)
{
    enum yk_playback_state cause = yk_hardware_sound_failure(ROOT, sound->error);
    const char *device = yk_fallback_sound_device(sound->fallback, cause);

    sound->needs_retry = true;
    if (device == NULL) {
        sound->failure = cause;
        return;
    }
    yk_loader_set(sound->mpv, "audio-device", device);
    sound->due = 0;
}

bool yk_sound_handle_error(struct yk_sound *sound, const mpv_event_log_message *message)
{
    static const char given_up[] = "Could not open/initialize audio device";
    static const char removed[] = "snd_pcm_status:";

    if (strncmp(message->text, given_up, strlen(given_up)) == 0) {
        handle_failure(sound);
        return true;
    }
    if (strncmp(message->prefix, "ao", 2) != 0) {
        return false;
    }
    /* Linux fails every call on a removed card, also after its return. mpv would keep the device,
     * and the video would wait for it. */
    if (strncmp(message->text, removed, strlen(removed)) == 0 && !sound->is_reopening) {
        sound->is_reopening = true;
        mpv_command_async(sound->mpv, YK_REPLY_OTHER, (const char *[]){"ao-reload", NULL});
    }
    if (sound->error[0] == '\0') {
        yk_screen_fact_set(sound->error, sizeof sound->error, message->text);
    }
    return true;
}

enum yk_playback_state yk_sound_update(struct yk_sound *sound, const char *driver)
{
    sound->is_reopening = false;
    if (driver[0] != '\0') {
        sound->fallback->may_change_device = false; /* a card that is unplugged is waited for */
        yk_sound_start(sound);
        return strcmp(driver, "null") != 0 ? YK_PLAYBACK_ON : YK_PLAYBACK_OFF;
    }
    return sound->failure != YK_PLAYBACK_UNKNOWN ? sound->failure : YK_PLAYBACK_OFF;
}

/* ALSA loads the configuration of the cards that exist at its first use, and mpv 0.35 never makes
 * it read them again. */
static void notice_new_cards(struct yk_sound *sound)
{
    const struct stat *before = &sound->folder;
    struct stat folder;

    if (stat(FOLDER, &folder) != 0) {
        return;
    }
    sound->is_shut_out |= folder.st_ino != before->st_ino;
    if (folder.st_mtim.tv_sec != before->st_mtim.tv_sec ||
        folder.st_mtim.tv_nsec != before->st_mtim.tv_nsec) {
        snd_config_update_free_global();
    }
    sound->folder = folder;
}

void yk_sound_tick(struct yk_sound *sound, bool is_wanted, yk_time now)
{
    char device[DEVICE_MAX];

    if (now < sound->due) {
        return;
    }
    sound->due = now + PERIOD;
    notice_new_cards(sound);
    if (sound->follows_tv) {
        yk_question_ask(sound->mpv, ASK_DISPLAYS); /* for the next period */
        if (find_new_tv(sound, device)) {
            yk_loader_set(sound->mpv, "audio-device", device);
        }
    }
    /* Selecting the track opens the device while the video plays on. A stream has only one. */
    if (sound->needs_retry && is_wanted) {
        sound->needs_retry = false;
        sound->error[0] = '\0';
        yk_loader_set(sound->mpv, "file-local-options/aid", "1");
    }
}

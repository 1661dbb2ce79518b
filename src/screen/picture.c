#include "screen/picture.h"

#include <assert.h>
#include <inttypes.h>
#include <malloc.h>
#include <mpv/client.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "screen/hardware.h"
#include "screen/loader.h"
#include "screen/reader.h"
#include "screen/window.h"

#define SOFTWARE "software"
#define DEVICES "/dev"
#define ANSWER_TIMEOUT (5 * YK_SECOND) /* opening a sound card may take a second */
#define DELAY_SEEN_MAX 3.0             /* seconds */
#define DELAY_SMOOTHING 8              /* values */

/* Properties that are read several times a second. The last answer shows that mpv's core works. */
enum question {
    ASK_CODEC,
    ASK_WIDTH,
    ASK_HEIGHT,
    ASK_INTERLACED,
    ASK_AUDIO_TRACK,
    ASK_SAMPLE_RATE,
    ASK_AUDIO_POSITION,
    ASK_OUTPUT,
    ASK_DECODER,
    ASK_SOUND,
    ASK_ASPECT,
    ASK_DROPPED,
    ASK_DECODED_RATE,
    ASK_DISPLAY_RATE,
    ASK_POSITION,
    ASK_ARRIVED,
    ASK_END
};

static const struct {
    const char *name;
    mpv_format format;
} questions[ASK_END] = {
    [ASK_CODEC] = {"video-format", MPV_FORMAT_STRING},
    [ASK_WIDTH] = {"video-params/w", MPV_FORMAT_DOUBLE},
    [ASK_HEIGHT] = {"video-params/h", MPV_FORMAT_DOUBLE},
    [ASK_INTERLACED] = {"video-frame-info/interlaced", MPV_FORMAT_STRING},
    [ASK_AUDIO_TRACK] = {"current-tracks/audio/id", MPV_FORMAT_STRING},
    [ASK_SAMPLE_RATE] = {"audio-params/samplerate", MPV_FORMAT_DOUBLE},
    [ASK_AUDIO_POSITION] = {"audio-pts", MPV_FORMAT_DOUBLE},
    [ASK_OUTPUT] = {"current-vo", MPV_FORMAT_STRING},
    [ASK_DECODER] = {"hwdec-current", MPV_FORMAT_STRING},
    [ASK_SOUND] = {"current-ao", MPV_FORMAT_STRING},
    [ASK_ASPECT] = {"osd-dimensions/aspect", MPV_FORMAT_DOUBLE},
    [ASK_DROPPED] = {"frame-drop-count", MPV_FORMAT_DOUBLE},
    [ASK_DECODED_RATE] = {"estimated-vf-fps", MPV_FORMAT_DOUBLE},
    [ASK_DISPLAY_RATE] = {"display-fps", MPV_FORMAT_DOUBLE},
    [ASK_POSITION] = {"time-pos", MPV_FORMAT_DOUBLE},
    [ASK_ARRIVED] = {"demuxer-cache-time", MPV_FORMAT_DOUBLE},
};

/* ---- the window */

static void wake_loop(void *picture)
{
    const uint64_t one = 1;

    (void)!write(((struct yk_picture *)picture)->wake, &one, sizeof one);
}

bool yk_picture_open(struct yk_picture *picture, struct yk_feed *feed, int logo,
                     const char *const *options, size_t count, struct yk_refusal *why)
{
    struct yk_decoder_support decoders = yk_hardware_decoders(DEVICES);

    *picture = (struct yk_picture){.feed = feed, .logo = logo};
    picture->fallback = yk_fallback_plan(options, count);
    picture->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    picture->mpv = yk_window_open(options, count, decoders.has_v4l2, why);
    if (picture->mpv == NULL) {
        return false;
    }
    if (picture->wake < 0 || !yk_reader_register(picture->mpv, feed) ||
        !yk_view_init(&picture->view, picture->mpv)) {
        return yk_refuse(why, YK_EXIT_INTERNAL, "player: out of memory");
    }
    picture->software_cause =
        yk_window_is_disabled(picture->mpv, "hwdec") ? YK_PLAYBACK_OFF : decoders.software_cause;
    picture->is_audio_disabled = yk_window_is_disabled(picture->mpv, "options/aid");
    picture->fallback.must_detect_interlacing &= yk_window_is_disabled(picture->mpv, "deinterlace");
    picture->preferences = yk_window_extract_preferences(picture->mpv);
    picture->is_muted = yk_window_is_enabled(picture->mpv, "mute");
    yk_overlay_init(&picture->overlay, picture->mpv);
    mpv_get_property(picture->mpv, "volume", MPV_FORMAT_DOUBLE, &picture->full_volume);
    mpv_observe_property(picture->mpv, ASK_POSITION, "time-pos", MPV_FORMAT_DOUBLE);
    mpv_observe_property(picture->mpv, ASK_AUDIO_POSITION, "audio-pts", MPV_FORMAT_DOUBLE);
    mpv_request_log_messages(picture->mpv, "warn");
    mpv_set_wakeup_callback(picture->mpv, wake_loop, picture);
    return true;
}

/* ---- what is shown */

/* What is known describes the previous entry. */
static void forget(struct yk_picture *picture, uint64_t stream, yk_time now)
{
    picture->stream = stream;
    picture->is_expecting = stream != 0;
    picture->is_seen = picture->plays = false;
    picture->is_deinterlacing = picture->has_dropped_audio = false;
    picture->progress = (struct yk_progress){0};
    picture->reports = (struct yk_picture_reports){0};
    picture->loaded_at = now;
    picture->facts.trouble[0] = '\0';
    picture->facts.decoder[0] = picture->facts.decoding[0] = picture->facts.sound[0] = '\0';
}

void yk_picture_add_threads_if_late(struct yk_picture *picture, double backlog, yk_time now)
{
    int64_t threads = 0;

    if (picture->is_seen && strcmp(picture->facts.decoder, SOFTWARE) == 0) {
        threads = yk_fallback_threads(&picture->fallback, backlog, now - picture->loaded_at);
    }
    if (threads > 0) {
        mpv_set_property_async(picture->mpv, 0, "vd-lavc-threads", MPV_FORMAT_INT64, &threads);
    }
}

void yk_picture_expect(struct yk_picture *picture, yk_time now)
{
    forget(picture, picture->feed->stream, now);
}

void yk_picture_play(struct yk_picture *picture, const struct yk_screen_selection *selection,
                     bool has_whole_frames, struct yk_pace pace)
{
    char url[64];

    assert(picture->is_expecting);
    snprintf(url, sizeof url, YK_READER_URL "%" PRIu64, picture->stream);
    pace.is_muted |= picture->is_muted;
    picture->pace = pace;
    picture->is_expecting = false;
    picture->replaced = picture->stream - 1;
    picture->loads += yk_loader_stream(picture->mpv, url, has_whole_frames, pace,
                                       yk_view_start(&picture->view, selection));
}

void yk_picture_stop(struct yk_picture *picture, yk_time now)
{
    const struct yk_screen_selection whole = {0};
    char url[64];

    forget(picture, 0, now);
    lseek(picture->logo, 0, SEEK_SET);
    snprintf(url, sizeof url, "fd://%d", picture->logo);
    picture->replaced = picture->feed->stream;
    picture->loads +=
        yk_loader_image(picture->mpv, url, yk_view_start(&picture->view, &whole).filters);
}

static bool is_current(const struct yk_picture *picture)
{
    return !picture->is_expecting && picture->loads == 0 && picture->begun == picture->entry;
}

void yk_picture_set_pace(struct yk_picture *picture, struct yk_pace pace)
{
    pace.is_muted |= picture->is_muted;
    if (picture->stream != 0 && is_current(picture)) {
        yk_loader_set_pace(picture->mpv, &picture->pace, pace);
    }
}

/* Does nothing until mpv has started the last loaded entry. */
static void set_once(struct yk_picture *picture, bool *is_set, const char *name, const char *value)
{
    if (!*is_set && is_current(picture)) {
        *is_set = true;
        yk_loader_set(picture->mpv, name, value);
    }
}

void yk_picture_drop_audio(struct yk_picture *picture)
{
    set_once(picture, &picture->has_dropped_audio, "file-local-options/aid", "no");
}

/* The servo sets mpv's "mute" for each stream, and mpv restores it after each. The volume is not
 * touched by either, so muting uses that. */
void yk_picture_set_output(struct yk_picture *picture, const struct yk_screen_output *output)
{
    double volume =
        output->is_muted ? 0 : picture->full_volume * output->volume / YK_SCREEN_VOLUME_MAX;

    mpv_set_property_async(picture->mpv, 0, "volume", MPV_FORMAT_DOUBLE, &volume);
    yk_view_set_rotation(&picture->view, output->rotate);
    yk_overlay_set_rotation(&picture->overlay, output->rotate);
}

/* ---- events of mpv */

static void see(struct yk_picture *picture, yk_time now)
{
    if (!picture->is_seen) {
        picture->is_seen = true;
        picture->is_oversized = false;
        picture->seen_at = picture->moved_at = now;
        picture->delay = 0;
        /* The last answers described the previous picture. */
        picture->facts.codec[0] = '\0';
        picture->facts.width = picture->facts.height = 0;
        /* Otherwise the C library keeps the freed memory of earlier streams: hundreds of MiB. */
        malloc_trim(0);
    }
}

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* The decoder logs each broken picture; the player logs what does not work at all. A sound device
 * that fails is no trouble: mpv plays on without it, and retries with the next stream. */
void yk_picture_handle_log(struct yk_picture *picture, const mpv_event_log_message *message)
{
    struct yk_screen_facts *facts = &picture->facts;

    if (starts_with(message->prefix, "ffmpeg/video")) {
        facts->decoder_errors++;
    }
    picture->is_oversized |= strstr(message->text, "exceeds specified max pixel count") != NULL;
    picture->reports.has_underrun |= starts_with(message->text, "Audio device underrun");
    /* To turn a paused picture at once, mpv tries to seek. The next frame is turned anyway. */
    if (message->log_level > MPV_LOG_LEVEL_ERROR || starts_with(message->text, "Cannot seek") ||
        strstr(message->text, "--force-seekable") != NULL) {
        return;
    }
    if (starts_with(message->prefix, "ao") && picture->sound_error[0] == '\0') {
        yk_screen_fact_set(picture->sound_error, sizeof picture->sound_error, message->text);
    } else if (starts_with(message->text, "Could not open/initialize audio device")) {
        picture->sound_failure = yk_hardware_sound_failure(DEVICES, picture->sound_error);
    } else if (strcmp(message->prefix, "cplayer") == 0) {
        yk_screen_fact_set(facts->trouble, sizeof facts->trouble, message->text);
    }
}

/* mpv has dropped the sound track by now, so the stream restarts at its next key frame. */
static void retry_sound(struct yk_picture *picture)
{
    const char *device = yk_fallback_sound_device(&picture->fallback, picture->sound_failure);

    if (device != NULL) {
        picture->sound_failure = YK_PLAYBACK_UNKNOWN;
        yk_loader_set(picture->mpv, "audio-device", device);
        yk_feed_cut(picture->feed);
    }
}

static bool plays_stream(const struct yk_picture *picture)
{
    return picture->plays && picture->stream != 0;
}

static void update_decoder(struct yk_picture *picture, const char *method)
{
    struct yk_screen_facts *facts = &picture->facts;
    bool is_software = strcmp(method, "no") == 0;

    if (plays_stream(picture) && method[0] != '\0') {
        yk_screen_fact_set(facts->decoder, sizeof facts->decoder, is_software ? SOFTWARE : method);
        yk_screen_fact_set(
            facts->decoding, sizeof facts->decoding,
            yk_playback_name(is_software ? picture->software_cause : YK_PLAYBACK_ON));
    }
}

static void update_sound(struct yk_picture *picture, const char *driver)
{
    enum yk_playback_state state = YK_PLAYBACK_OFF;

    if (driver[0] != '\0' && strcmp(driver, "null") != 0) {
        state = YK_PLAYBACK_ON;
    } else if (picture->sound_failure != YK_PLAYBACK_UNKNOWN) {
        state = picture->sound_failure;
    }
    if (plays_stream(picture)) {
        yk_screen_fact_set(picture->facts.sound, sizeof picture->facts.sound,
                           yk_playback_name(state));
    }
}

/* Smoothed, because a clock that jumps causes single wrong values. */
static void see_delay(struct yk_picture *picture, double seconds)
{
    seconds = seconds < 0 ? 0 : seconds > DELAY_SEEN_MAX ? DELAY_SEEN_MAX : seconds;
    picture->delay += (seconds - picture->delay) / (picture->delay == 0 ? 1 : DELAY_SMOOTHING);
}

static void handle_text(struct yk_picture *picture, enum question question, const char *text)
{
    struct yk_screen_facts *facts = &picture->facts;

    if (question == ASK_CODEC) {
        yk_screen_fact_set(facts->codec, sizeof facts->codec, is_current(picture) ? text : "");
    } else if (question == ASK_OUTPUT) {
        yk_screen_fact_set(facts->output, sizeof facts->output, text);
    } else if (question == ASK_DECODER) {
        update_decoder(picture, text);
    } else if (question == ASK_SOUND) {
        update_sound(picture, text);
    } else if (question == ASK_AUDIO_TRACK) {
        picture->progress.uses_audio = text[0] != '\0';
    } else if (question == ASK_INTERLACED && strcmp(text, "yes") == 0 && plays_stream(picture) &&
               picture->fallback.must_detect_interlacing) {
        set_once(picture, &picture->is_deinterlacing, "file-local-options/deinterlace", "yes");
    }
}

static void see_position(struct yk_picture *picture, enum question question, double position)
{
    enum yk_slot slot = question == ASK_POSITION ? YK_SLOT_VIDEO : YK_SLOT_AUDIO;

    picture->reports.has_position[slot] = plays_stream(picture) && picture->is_seen;
    picture->reports.positions[slot] =
        position + (slot == YK_SLOT_AUDIO ? yk_view_audio_delay(&picture->view) : 0);
}

static void see_dropped(struct yk_picture *picture, uint64_t count)
{
    if (plays_stream(picture) && count > picture->progress.dropped) {
        picture->facts.dropped_frames += count - picture->progress.dropped;
        picture->progress.dropped = count;
    }
}

static void handle_number(struct yk_picture *picture, enum question question, double number,
                          yk_time now)
{
    struct yk_progress *progress = &picture->progress;

    if (question == ASK_WIDTH) {
        picture->facts.width = is_current(picture) ? (uint64_t)number : 0;
        progress->has_frame = is_current(picture) && number > 0;
        if (picture->plays && number > 0) {
            see(picture, now);
        }
    } else if (question == ASK_HEIGHT) {
        picture->facts.height = is_current(picture) ? (uint64_t)number : 0;
    } else if (question == ASK_ASPECT && number > 0) {
        yk_overlay_set_aspect(&picture->overlay, number);
        picture->view.aspect = number;
    } else if (question == ASK_SAMPLE_RATE) {
        progress->has_samples = number > 0;
    } else if (question == ASK_AUDIO_POSITION) {
        progress->audio = is_current(picture) ? number : 0;
    } else if (question == ASK_DROPPED) {
        see_dropped(picture, (uint64_t)number);
    } else if (question == ASK_DECODED_RATE) {
        progress->decoded_rate = number;
    } else if (question == ASK_DISPLAY_RATE) {
        progress->display_rate = number;
    } else if (question == ASK_POSITION) {
        /* Without a video decoder, the position is that of the audio. */
        progress->is_playing = picture->is_seen && progress->has_frame;
        if (progress->is_playing && number != progress->video) {
            picture->moved_at = now;
        }
        progress->video = number;
    } else if (question == ASK_ARRIVED) {
        see_delay(picture, number - progress->video);
        picture->asked_at = 0;
        progress->is_paused = picture->pace.is_paused && picture->is_seen;
        picture->reports.has_progress = true;
    }
}

/* A property without a value now, like the size without a picture, is an error. */
static void handle_answer(struct yk_picture *picture, const mpv_event *event, yk_time now)
{
    const mpv_event_property *answer = event->data;
    enum question question = (enum question)event->reply_userdata;

    if (questions[question].format == MPV_FORMAT_STRING) {
        handle_text(picture, question, event->error >= 0 ? *(char **)answer->data : "");
    } else {
        handle_number(picture, question, event->error >= 0 ? *(double *)answer->data : 0, now);
    }
    /* The video position is that of the last frame, so it tells the time only while paused. */
    if (event->error >= 0 &&
        (question == ASK_AUDIO_POSITION || (question == ASK_POSITION && picture->pace.is_paused))) {
        see_position(picture, question, *(double *)answer->data);
    }
}

static void ask(struct yk_picture *picture, enum question question)
{
    mpv_get_property_async(picture->mpv, question, questions[question].name,
                           questions[question].format);
}

static void handle_event(struct yk_picture *picture, const mpv_event *event, yk_time now)
{
    const mpv_event_command *command = event->data;
    const mpv_event_property *property = event->data;

    switch (event->event_id) {
    case MPV_EVENT_COMMAND_REPLY:
        if (event->reply_userdata == YK_REPLY_OTHER) {
            break;
        }
        /* If a stream ended before mpv knew the next one, mpv would go idle and show black. */
        if (--picture->loads == 0) {
            yk_feed_cancel(picture->feed, picture->replaced);
        }
        if (event->error >= 0 && command->result.format == MPV_FORMAT_NODE_MAP) {
            picture->entry =
                command->result.u.list->values[0].u.int64; /* playlist_entry_id, its only member */
        }
        break;
    case MPV_EVENT_START_FILE:
        picture->begun = ((const mpv_event_start_file *)event->data)->playlist_entry_id;
        picture->sound_failure = YK_PLAYBACK_UNKNOWN;
        picture->sound_error[0] = '\0';
        break;
    case MPV_EVENT_PLAYBACK_RESTART: /* of sound alone, too; a picture has a width */
        picture->plays = is_current(picture);
        ask(picture, ASK_DECODER); /* before the width, to be reported with the first picture */
        ask(picture, ASK_SOUND);
        ask(picture, ASK_INTERLACED);
        ask(picture, ASK_WIDTH);
        ask(picture, ASK_POSITION);
        break;
    case MPV_EVENT_PROPERTY_CHANGE:
        if (property->format == MPV_FORMAT_DOUBLE && !picture->pace.is_paused) {
            see_position(picture, (enum question)event->reply_userdata, *(double *)property->data);
        }
        break;
    case MPV_EVENT_LOG_MESSAGE:
        yk_picture_handle_log(picture, event->data);
        retry_sound(picture);
        break;
    case MPV_EVENT_GET_PROPERTY_REPLY:
        handle_answer(picture, event, now);
        break;
    default:
        break;
    }
}

void yk_picture_turn(struct yk_picture *picture, yk_time now)
{
    const mpv_event *event;
    uint64_t wakes;

    (void)!read(picture->wake, &wakes, sizeof wakes);
    while ((event = mpv_wait_event(picture->mpv, 0))->event_id != MPV_EVENT_NONE) {
        handle_event(picture, event, now);
    }
    if (is_current(picture) && picture->is_seen) {
        yk_view_update(&picture->view);
    }
}

/* ---- several times a second */

bool yk_picture_tick(struct yk_picture *picture, yk_time now)
{
    yk_overlay_tick(&picture->overlay, now);
    if (picture->asked_at != 0) {
        return now - picture->asked_at < ANSWER_TIMEOUT;
    }
    picture->asked_at = now;
    for (enum question question = ASK_CODEC; question < ASK_END; question++) {
        ask(picture, question);
    }
    return true;
}

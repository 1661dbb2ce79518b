#include "screen/picture.h"

#include <assert.h>
#include <inttypes.h>
#include <malloc.h>
#include <mpv/client.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/clock.h"
#include "screen/loader.h"
#include "screen/nudge.h"
#include "screen/question.h"
#include "screen/reader.h"
#include "screen/window.h"

#define SOFTWARE "software"
#define COPY_FRAMES 2                  /* that mpv holds back with each copying decoder */
#define ANSWER_TIMEOUT (5 * YK_SECOND) /* opening a sound card may take a second */
#define NUDGE_AFTER (50 * YK_MS)       /* without an answer */
#define DELAY_SEEN_MAX 3.0             /* seconds */
#define DELAY_SMOOTHING 8              /* values */

/* ---- the window */

static void wake_loop(void *picture)
{
    const uint64_t one = 1;

    (void)!write(((struct yk_picture *)picture)->wake, &one, sizeof one);
}

static void prepare_decoders(struct yk_picture *picture)
{
    if (yk_window_is_disabled(picture->mpv, "hwdec")) {
        picture->decoders = (struct yk_decoder_support){.software_cause = YK_PLAYBACK_OFF};
    } else if (getenv(YK_DECODER_HUNG_VARIABLE) != NULL) {
        picture->guard.mode = YK_DECODER_AVOIDED;
    } else {
        yk_hardware_start_cuda();
    }
}

bool yk_picture_open(struct yk_picture *picture, struct yk_feed *feed, int logo,
                     const struct yk_window_place *place, const struct yk_player_options *options,
                     struct yk_refusal *why)
{
    *picture =
        (struct yk_picture){.feed = feed, .logo = logo, .decoders = yk_hardware_decoders("")};
    yk_nudge_init();
    picture->fallback = yk_fallback_plan(options->mpv, options->mpv_count);
    picture->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    picture->mpv = yk_window_open(options, place, picture->decoders.has_v4l2, why);
    if (picture->mpv == NULL) {
        return false;
    }
    if (picture->wake < 0 || !yk_reader_register(picture->mpv, feed) ||
        !yk_view_init(&picture->view, picture->mpv)) {
        return yk_refuse(why, YK_EXIT_INTERNAL, "player: out of memory");
    }
    prepare_decoders(picture);
    yk_sound_init(&picture->sound, picture->mpv, &picture->fallback, options->audio_output);
    picture->is_audio_disabled = yk_window_is_disabled(picture->mpv, "options/aid");
    picture->fallback.must_detect_interlacing &= yk_window_is_disabled(picture->mpv, "deinterlace");
    picture->preferences = yk_window_extract_preferences(picture->mpv);
    picture->is_muted = yk_window_is_enabled(picture->mpv, "mute");
    picture->always_drops = yk_window_is_disabled(picture->mpv, "video-latency-hacks");
    yk_overlay_init(&picture->overlay, picture->mpv);
    mpv_get_property(picture->mpv, "volume", MPV_FORMAT_DOUBLE, &picture->full_volume);
    yk_question_observe(picture->mpv, ASK_POSITION);
    yk_question_observe(picture->mpv, ASK_AUDIO_POSITION);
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
    picture->is_deinterlacing = picture->has_dropped_audio = picture->is_unfiltered = false;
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

/* mpv 0.40 names the method only with the first frame. */
bool yk_picture_suspects_decoder(const struct yk_picture *picture)
{
    return picture->stream != 0 && picture->decoders.has_device &&
           (!picture->is_seen || strcmp(picture->facts.decoder, SOFTWARE) != 0);
}

void yk_picture_see_stall(struct yk_picture *picture, yk_time now)
{
    yk_decoder_guard_see_stall(&picture->guard, yk_picture_suspects_decoder(picture), now);
}

void yk_picture_expect(struct yk_picture *picture, yk_time now)
{
    forget(picture, picture->feed->stream, now);
}

void yk_picture_play(struct yk_picture *picture, const struct yk_screen_selection *selection,
                     bool has_whole_frames, struct yk_pace pace)
{
    struct yk_entry_options entry = yk_view_start(&picture->view, selection);
    char url[64];

    assert(picture->is_expecting);
    if (yk_decoder_guard_load(&picture->guard, yk_now())) {
        entry.decoders = "no";
    }
    snprintf(url, sizeof url, YK_READER_URL "%" PRIu64, picture->stream);
    pace.is_muted |= picture->is_muted;
    picture->pace = pace;
    picture->is_dropping = false;
    picture->is_expecting = false;
    picture->progress.has_captions = picture->view.captions.id != 0;
    picture->replaced = picture->stream - 1;
    picture->loads += yk_loader_stream(picture->mpv, url, has_whole_frames, pace, entry);
}

void yk_picture_stop(struct yk_picture *picture, yk_time now)
{
    const struct yk_screen_selection whole = {0};
    char url[64];

    forget(picture, 0, now);
    picture->view.captions = (struct yk_captions){0};
    lseek(picture->logo, 0, SEEK_SET);
    snprintf(url, sizeof url, "fd://%d", picture->logo);
    picture->replaced = picture->feed->stream;
    picture->loads +=
        yk_loader_image(picture->mpv, url, yk_view_start(&picture->view, &whole).filters);
    picture->view.fills_window = picture->is_logo_plain;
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

void yk_picture_set_dropping(struct yk_picture *picture, bool is_dropping)
{
    is_dropping |= picture->always_drops;
    if (picture->stream != 0 && is_current(picture) && is_dropping != picture->is_dropping) {
        picture->is_dropping = is_dropping;
        yk_loader_set_dropping(picture->mpv, is_dropping);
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

static void see_motion(struct yk_picture *picture, yk_time now)
{
    picture->moved_at = now;
    if (picture->stream != 0 && picture->progress.is_playing) {
        yk_decoder_guard_see_motion(&picture->guard, yk_picture_suspects_decoder(picture),
                                    picture->seen_at);
    }
}

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* The decoder logs each broken picture; the player logs what does not work at all. A sound device
 * that fails is no trouble: mpv plays on without it. */
void yk_picture_handle_log(struct yk_picture *picture, const mpv_event_log_message *message)
{
    struct yk_screen_facts *facts = &picture->facts;

    if (starts_with(message->prefix, "ffmpeg/video")) {
        facts->decoder_errors++;
    }
    picture->is_oversized |= strstr(message->text, "exceeds specified max pixel count") != NULL;
    picture->is_unfiltered |= starts_with(message->text, "Disabling filter " YK_FETCH_FILTER " ");
    picture->view.cannot_fetch |= picture->is_unfiltered;
    picture->reports.has_underrun |= starts_with(message->text, "Audio device underrun");
    /* To turn a paused picture at once, mpv tries to seek. The next frame is turned anyway. */
    if (message->log_level > MPV_LOG_LEVEL_ERROR || starts_with(message->text, "Cannot seek") ||
        strstr(message->text, "--force-seekable") != NULL) {
        return;
    }
    if (!yk_sound_handle_error(&picture->sound, message) &&
        strcmp(message->prefix, "cplayer") == 0) {
        yk_screen_fact_set(facts->trouble, sizeof facts->trouble, message->text);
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
    enum yk_playback_state cause =
        yk_decoder_guard_cause(&picture->guard, picture->view.captions.needs_software_decoding
                                                    ? YK_PLAYBACK_OFF
                                                    : picture->decoders.software_cause);

    if (plays_stream(picture) && method[0] != '\0') {
        yk_feed_set_held_frames(picture->feed, strstr(method, "-copy") != NULL ? COPY_FRAMES : 0);
        yk_screen_fact_set(facts->decoder, sizeof facts->decoder, is_software ? SOFTWARE : method);
        yk_screen_fact_set(facts->decoding, sizeof facts->decoding,
                           yk_playback_name(is_software ? cause : YK_PLAYBACK_ON));
    }
}

static void update_sound(struct yk_picture *picture, const char *driver)
{
    enum yk_playback_state state = yk_sound_update(&picture->sound, driver);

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

static void handle_text(struct yk_picture *picture, enum yk_question question, const char *text)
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
    } else if (question == ASK_SOUND_DEVICE) {
        yk_screen_fact_set(facts->cause_detail, sizeof facts->cause_detail,
                           strchr(text, '/') != NULL ? strchr(text, '/') + 1 : "default");
    } else if (question == ASK_DISPLAYS && text[0] != '\0') {
        yk_sound_set_displays(&picture->sound, text);
    } else if (question == ASK_AUDIO_TRACK) {
        picture->progress.uses_audio = text[0] != '\0';
    } else if (question == ASK_INTERLACED && strcmp(text, "yes") == 0 && plays_stream(picture) &&
               picture->fallback.must_detect_interlacing) {
        set_once(picture, &picture->is_deinterlacing, "file-local-options/deinterlace", "yes");
    }
}

static void see_position(struct yk_picture *picture, enum yk_question question, double position)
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

static void handle_number(struct yk_picture *picture, enum yk_question question, double number,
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
        if (picture->is_seen && progress->has_frame && number != progress->video) {
            see_motion(picture, now);
        }
        progress->is_playing = picture->is_seen && progress->has_frame;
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
    enum yk_question question = (enum yk_question)event->reply_userdata;

    if (question == ASK_DEMUXER) {
        picture->reports.has_no_packets =
            event->error >= 0 && yk_question_is_demuxer_empty(answer->data);
    } else if (yk_question_is_text(question)) {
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
        yk_sound_start(&picture->sound);
        break;
    case MPV_EVENT_PLAYBACK_RESTART: /* of sound alone, too; a picture has a width */
        picture->plays = is_current(picture);
        yk_question_ask(picture->mpv,
                        ASK_DECODER); /* before the width, to be reported with the first picture */
        yk_question_ask(picture->mpv, ASK_SOUND);
        yk_question_ask(picture->mpv, ASK_INTERLACED);
        yk_question_ask(picture->mpv, ASK_WIDTH);
        yk_question_ask(picture->mpv, ASK_POSITION);
        break;
    case MPV_EVENT_PROPERTY_CHANGE:
        if (property->format == MPV_FORMAT_DOUBLE && !picture->pace.is_paused) {
            see_position(picture, (enum yk_question)event->reply_userdata,
                         *(double *)property->data);
        }
        break;
    case MPV_EVENT_LOG_MESSAGE:
        yk_picture_handle_log(picture, event->data);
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

void yk_picture_prevent_hang(struct yk_picture *picture, yk_time now)
{
    if (picture->asked_at != 0 && now > picture->asked_at + NUDGE_AFTER &&
        now > picture->nudged_at + NUDGE_AFTER) {
        picture->nudged_at = now;
        yk_nudge_output();
    }
}

/* ---- several times a second */

bool yk_picture_tick(struct yk_picture *picture, yk_time now)
{
    yk_overlay_tick(&picture->overlay, now);
    yk_sound_tick(&picture->sound, plays_stream(picture) && !picture->has_dropped_audio, now);
    if (picture->asked_at != 0) {
        return now - picture->asked_at < ANSWER_TIMEOUT;
    }
    picture->asked_at = now;
    for (enum yk_question question = ASK_CODEC; question < ASK_END; question++) {
        yk_question_ask(picture->mpv, question);
    }
    return true;
}

#include "screen/player.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/module.h"
#include "media/alsa.h"
#include "media/reception.h"
#include "media/sandbox.h"
#include "screen/cable.h"
#include "screen/check.h"
#include "screen/damage.h"
#include "screen/devices.h"
#include "screen/dropper.h"
#include "screen/hotplug.h"
#include "screen/kms.h"
#include "screen/logo.h"
#include "screen/notice.h"
#include "screen/output.h"
#include "screen/picture.h"
#include "screen/restart.h"
#include "screen/stale.h"
#include "screen/window.h"

#define FACTS_PERIOD YK_SECOND
#define STILL_MS 1000               /* without a new picture: it stands still */
#define STILL_MAX_MS 4000           /* the same while there is a second sender: it gets a chance */
#define DARK_DELAY (200 * YK_MS)    /* a faster switch does not flash black */
#define REST_DELAY (10 * YK_SECOND) /* enough to find the faults of a stream */
#define LONG_FRAME_MS 500
#define LONG_FRAME_MAX_MS 12000

struct player {
    int control; /* the socket to the parent */
    int stream;  /* the joined socket; -1: none */
    uint64_t generation;
    struct yk_screen_selection selection; /* of that order */
    yk_time ordered_at, reported_at;
    uint64_t picture_ms;
    struct yk_screen_facts reported;
    struct yk_feed feed;
    struct yk_picture picture;
    struct yk_watchdog watchdog;
    struct yk_servo servo;
    struct yk_dropper dropper;
    struct yk_damage damage;
    struct yk_output output;
    struct yk_hotplug hotplug;
    enum yk_frame_state frame;
    bool is_blank;
    yk_time needed_at;  /* the last time that decoding could not have stopped */
    yk_time skipped_at; /* the last time that data was dropped instead */
    uint64_t frames;    /* that had arrived by then */
    yk_time dark_at;    /* 0: the agent does not want the video hidden */
    bool is_unplugged;  /* there is no TV, and so no mpv */
};

/* mpv gets no more data. It keeps the stream loaded, and so the facts about it. */
static bool is_resting(const struct player *player)
{
    return player->feed.withheld == player->feed.stream;
}

/* ---- orders */

static void play(struct player *player, const struct yk_screen_request *request, int stream)
{
    struct yk_preferences preferences = player->picture.preferences;
    const char *language = player->picture.preferences.selection.language;

    preferences.selection = request->selection;
    if (language[0] != '\0') { /* the screen's own takes precedence */
        memcpy(preferences.selection.language, language, sizeof preferences.selection.language);
    }
    if (player->stream >= 0) {
        close(player->stream);
    }
    player->stream = stream;
    player->generation = stream >= 0 ? request->generation : 0;
    player->selection = request->selection;
    player->ordered_at = yk_now();
    player->picture_ms = 0;
    player->picture.facts.decoder_errors = player->picture.facts.dropped_frames = 0;
    player->picture.is_oversized = false;
    player->watchdog = (struct yk_watchdog){0};
    player->servo = (struct yk_servo){.is_tile = yk_tile_is_set(request->selection.tile)};
    player->damage = (struct yk_damage){0};
    yk_decoder_guard_switch(&player->picture.guard);
    yk_feed_start(&player->feed, preferences);
    if (player->is_unplugged) {
        player->picture.is_seen = false;
    } else if (stream < 0) {
        yk_picture_stop(&player->picture, player->ordered_at);
    } /* otherwise the loop notices the new stream */
}

static void set_output(struct player *player, const struct yk_screen_output *output)
{
    yk_picture_set_output(&player->picture, output);
    player->picture.view.has_captions = output->has_captions;
    player->is_blank = output->is_blank;
    if (output->is_dark != (player->dark_at != 0)) {
        player->dark_at = output->is_dark ? yk_now() + DARK_DELAY : 0;
        if (!output->is_dark && player->picture_ms == 0) {
            player->frame = YK_FRAME_STALE; /* until the logo or the next stream replaces it */
        }
    }
    if (player->picture.overlay.cover != YK_COVER_IDLE) {
        yk_overlay_set_cover(&player->picture.overlay,
                             output->is_blank ? YK_COVER_BLANK : YK_COVER_NONE);
    }
}

/* Returns false at the end of the connection. */
static bool obey(struct player *player)
{
    uint8_t message[YK_SCREEN_MESSAGE_MAX];
    struct yk_screen_request request;
    int stream;
    ssize_t size = yk_screen_receive(player->control, message, &stream);

    if (size <= 0) {
        return size < 0 && errno == EAGAIN;
    }
    if (!yk_screen_request_read(&request, (struct yk_slice){message, (size_t)size})) {
        request.order = 0;
    }
    if (request.order == YK_SCREEN_PLAY && stream >= 0) {
        play(player, &request, stream);
        return true;
    }
    if (request.order == YK_SCREEN_STOP) {
        play(player, &request, -1);
    } else if (player->is_unplugged) {
        /* The parent keeps the other orders for the next player. */
    } else if (request.order == YK_SCREEN_PROBE) {
        yk_kms_probe_own_card();
    } else if (request.order == YK_SCREEN_TEXT) {
        yk_overlay_write(&player->picture.overlay, &request, yk_now());
    } else if (request.order == YK_SCREEN_MESSAGE) {
        yk_overlay_show_message(&player->picture.overlay, &request, yk_now());
    } else if (request.order == YK_SCREEN_OUTPUT) {
        set_output(player, &request.output);
    } else if (request.order == YK_SCREEN_NOTICE) {
        char text[YK_SCREEN_NOTICE_MAX + 1];

        yk_notice_receive(text, stream);
        yk_overlay_show_notice(&player->picture.overlay, text);
    }
    if (stream >= 0) {
        close(stream);
    }
    return true;
}

/* ---- facts */

static uint64_t beyond(uint64_t ms, uint64_t expected)
{
    return ms > expected ? ms - expected : 0;
}

/* Adds what only receiver and player together can tell. */
static void diagnose(struct player *player, struct yk_screen_facts *facts, yk_time at)
{
    struct yk_supply supply = yk_feed_supply(&player->feed, at);
    uint64_t frame_ms = (uint64_t)(supply.frame_interval * 1000);

    if (frame_ms >= LONG_FRAME_MS &&
        frame_ms <= LONG_FRAME_MAX_MS) { /* a slide show is not frozen */
        facts->still_ms = beyond(facts->still_ms, frame_ms);
        facts->silent_ms = beyond(facts->silent_ms, frame_ms);
    }
    if (facts->delay_ms > 0 && !supply.has_whole_frames) { /* mpv has not seen the newest frames */
        facts->delay_ms += YK_PARSER_FRAMES * frame_ms;
    }
    facts->hold_ms += (uint64_t)(player->servo.slack * 1000 + 0.5);
    if (supply.has_bad_audio && !player->picture.is_audio_disabled) {
        yk_screen_fact_set(facts->sound, sizeof facts->sound,
                           yk_playback_name(YK_PLAYBACK_BAD_TRACK));
    }
    if (facts->cause[0] != '\0') {
        return;
    }
    if (player->picture.is_oversized && facts->still_ms >= STILL_MS) {
        yk_screen_cause_set(facts, YK_FAULT_UNSUPPORTED_PAYLOAD,
                            "frames larger than " YK_FRAME_SIZE_MAX);
    } else if (yk_watchdog_is_undecodable(&player->watchdog, facts->decoder_errors > 0)) {
        yk_screen_cause_set(facts,
                            facts->lost * 100 > facts->packets ? YK_FAULT_PACKET_LOSS
                                                               : YK_FAULT_UNSUPPORTED_PAYLOAD,
                            "the video cannot be decoded");
    } else if (yk_watchdog_is_slow(&player->watchdog, at)) {
        yk_screen_cause_set(facts, YK_FAULT_DECODER_TOO_SLOW, "");
    }
}

static void gather(struct player *player, struct yk_screen_facts *facts, yk_time at)
{
    const struct yk_picture *picture = &player->picture;

    *facts = picture->facts;
    facts->generation = player->generation;
    if (player->stream < 0) {
        return;
    }
    if (player->picture_ms == 0 && picture->is_seen) {
        player->picture_ms = (picture->seen_at - player->ordered_at) / YK_MS + 1;
    }
    facts->picture_ms = player->picture_ms;
    facts->delay_ms = picture->is_seen ? (uint64_t)(picture->delay * 1000) + 1 : 0;
    facts->key_frame_requests = player->damage.requests;
    facts->still_ms =
        (at - (picture->moved_at > player->ordered_at ? picture->moved_at : player->ordered_at)) /
        YK_MS;
    yk_feed_report(&player->feed, facts, player->ordered_at, at);
    diagnose(player, facts, at);
}

/* Changes that are reported at once. */
static bool is_urgent(const struct yk_screen_facts *a, const struct yk_screen_facts *b)
{
    return a->generation != b->generation || a->picture_ms != b->picture_ms ||
           (a->still_ms < STILL_MS) != (b->still_ms < STILL_MS) ||
           (a->silent_ms < STILL_MS) != (b->silent_ms < STILL_MS) ||
           (a->waiting_ms == 0) != (b->waiting_ms == 0) || a->width != b->width ||
           a->key_frame_requests != b->key_frame_requests || strcmp(a->cause, b->cause) != 0 ||
           strcmp(a->second_sender, b->second_sender) != 0 || strcmp(a->trouble, b->trouble) != 0;
}

static void report(struct player *player, const struct yk_screen_facts *facts, yk_time at)
{
    uint8_t message[YK_SCREEN_MESSAGE_MAX] = "{}"; /* shows the parent that we work */
    size_t size = 2;

    if (at - player->reported_at >= FACTS_PERIOD || is_urgent(facts, &player->reported)) {
        size = yk_screen_facts_write(facts, message);
        player->reported = *facts;
        player->reported_at = at;
    }
    (void)yk_screen_send(player->control, (struct yk_slice){message, size}, -1);
}

static void try_other_sender(struct player *player, const struct yk_screen_facts *facts, yk_time at)
{
    if (facts->second_sender[0] != '\0' && facts->silent_ms < STILL_MS &&
        facts->still_ms > STILL_MAX_MS &&
        (facts->waiting_ms > STILL_MAX_MS || player->watchdog.stream.is_stuck) &&
        at - player->picture.loaded_at > STILL_MAX_MS * YK_MS) {
        yk_feed_cut(&player->feed);
    }
}

/* Runs when mpv has just reported its position in the current stream. */
static void recover(struct player *player, const struct yk_supply *supply, yk_time at)
{
    struct yk_recovery recovery =
        yk_watchdog_check(&player->watchdog, supply, &player->picture.progress, at);

    if (player->is_blank || yk_overlay_has_full_message(&player->picture.overlay)) {
        /* Drawing may be slow now: a cover costs time, and an output in standby is throttled. */
        yk_watchdog_forget_slowness(&player->watchdog);
    }
    if (recovery.is_stalled) {
        yk_picture_see_stall(&player->picture, at);
    }
    recovery.restart |= player->picture.is_unfiltered;
    yk_feed_recover(&player->feed, recovery);
    if (supply->has_audio_ended || recovery.reject_audio) {
        yk_picture_drop_audio(&player->picture);
    }
}

/* Compares mpv's newest positions with the stream clock. */
static void keep_time(struct player *player, const struct yk_supply *supply, yk_time at)
{
    const struct yk_picture_reports *reports = &player->picture.reports;
    const double ends[] = {
        [YK_SLOT_VIDEO] = supply->video_ready, [YK_SLOT_AUDIO] = supply->audio_end};

    if (supply->is_timed) {
        yk_servo_see_clock(&player->servo, supply->due, at);
    }
    for (enum yk_slot slot = YK_SLOT_VIDEO; slot <= YK_SLOT_AUDIO; slot++) {
        struct yk_servo_sample sample = {
            .is_audio = slot == YK_SLOT_AUDIO,
            .is_immediate = supply->is_immediate,
            /* After a jump of the timestamps, the player goes on as it is until the next stream. */
            .lag = supply->is_timed ? yk_timestamp_diff(supply->due, reports->positions[slot]) : 0,
            .backlog =
                supply->is_timed ? yk_timestamp_diff(ends[slot], reports->positions[slot]) : 0,
            .frame_interval = supply->frame_interval};

        if (reports->has_position[slot] && (slot == YK_SLOT_VIDEO || supply->has_audio)) {
            yk_servo_see(&player->servo, &sample, at);
        }
    }
    /* A longer hold helps only if the audio and its device were there. */
    if (player->picture.sound.is_reopening || player->picture.sound.needs_retry) {
        player->servo.audio_at = 0; /* it is brought in step again, as at the start */
    } else if (reports->has_underrun && player->picture.is_seen && !supply->is_disturbed &&
               yk_timestamp_diff(supply->audio_end, supply->due) > 0) {
        yk_servo_underrun(&player->servo, at);
    }
    yk_servo_tick(&player->servo, at);
    yk_picture_set_pace(&player->picture, player->servo.pace);
}

static void drop_late_frames(struct player *player, const struct yk_supply *supply)
{
    const struct yk_picture_reports *reports = &player->picture.reports;
    struct yk_dropper *dropper = &player->dropper;
    struct yk_dropper_sample sample = {.is_new_position = reports->has_position[YK_SLOT_VIDEO]};

    if (sample.is_new_position) {
        dropper->has_position = true;
        dropper->position = reports->positions[YK_SLOT_VIDEO];
    }
    if (dropper->has_position && supply->is_timed) {
        double lag = yk_timestamp_diff(supply->due, dropper->position);

        sample.frames = yk_feed_frames_after(&player->feed, dropper->position);
        sample.is_starved =
            reports->has_no_packets && (supply->is_immediate || lag > supply->frame_interval);
    }
    yk_dropper_see(dropper, sample);
    yk_picture_set_dropping(&player->picture, dropper->is_dropping);
}

/* The output stays on for pictures and messages, and for somebody who looks for this screen. */
static void save_output(struct player *player, const struct yk_screen_facts *facts, yk_time at)
{
    struct yk_overlay *overlay = &player->picture.overlay;
    bool has_picture = facts->picture_ms != 0 && facts->still_ms < STILL_MS;
    bool is_used = ((has_picture || yk_overlay_has_message(overlay)) && !player->is_blank) ||
                   yk_overlay_identifies(overlay);

    yk_overlay_set_cover(overlay, yk_output_turn(&player->output, is_used, at) ? YK_COVER_IDLE
                                  : player->is_blank                           ? YK_COVER_BLANK
                                                                               : YK_COVER_NONE);
}

static void check_frame(struct player *player, const struct yk_screen_facts *facts, yk_time at)
{
    struct yk_picture *picture = &player->picture;

    if (player->stream >= 0) {
        player->frame = yk_stale_next(player->frame, facts, at - picture->moved_at);
    } else if (picture->is_seen) {
        player->frame = YK_FRAME_NONE;
    }
}

static void hide_video(struct player *player, yk_time at)
{
    const bool is_dark = player->dark_at != 0 && at >= player->dark_at;
    const bool is_old = player->picture.seen_at < player->skipped_at;

    yk_overlay_set_stale(&player->picture.overlay,
                         is_dark || is_old || player->frame == YK_FRAME_STALE);
}

/* ---- the loop */

/* An order takes effect at once. A stream that changes often is loaded once per heartbeat at
 * most. */
static bool may_load(const struct player *player, yk_time at)
{
    return player->ordered_at >= player->picture.loaded_at ||
           at - player->picture.loaded_at >= YK_PLAYER_HEARTBEAT;
}

/* Returns true for a new request. A keyframe costs all screens some quality, so a blank screen
 * requests none. */
static bool request_key_frame(struct player *player, const struct yk_supply *supply, yk_time at)
{
    return yk_damage_check(&player->damage, supply->wants_key_frame && !player->is_blank, at);
}

/* Instead of decoding: a frame counts as shown when it arrives. */
static void skip_frames(struct player *player, const struct yk_supply *supply, yk_time at)
{
    yk_feed_discard(&player->feed);
    if (supply->is_open && supply->frames != player->frames) {
        player->picture.is_seen = true;
        player->picture.moved_at = at;
    }
    player->frames = supply->frames;
    player->skipped_at = at;
}

/* Returns true while a blank screen saves the decoding. Only another stream ends that. */
static bool rest(struct player *player, const struct yk_supply *supply, yk_time at)
{
    const struct yk_picture *picture = &player->picture;
    bool may_rest = player->is_blank && supply->starts_quickly;

    if (!may_rest || !picture->is_seen || at - picture->moved_at >= YK_STILL_MS * YK_MS) {
        player->needed_at = at;
    }
    if (!is_resting(player) && at - player->needed_at < REST_DELAY) {
        return false;
    }
    skip_frames(player, supply, at);
    yk_feed_recover(&player->feed, (struct yk_recovery){.restart = !may_rest});
    player->servo.until = YK_TIME_NEVER;
    return true;
}

/* Returns true when the agent has to hear of it at once. */
static bool follow_stream(struct player *player, yk_time at)
{
    struct yk_picture *picture = &player->picture;
    struct yk_supply supply = yk_feed_supply(&player->feed, at);
    struct yk_caption_goal goal = yk_view_caption_goal(&picture->view, &player->selection);

    if (picture->is_unfiltered) { /* a tile would show the whole picture */
        player->skipped_at = at;
    }
    if (picture->stream != player->feed.stream && may_load(player, at)) {
        yk_picture_add_threads_if_late(picture, player->watchdog.stream.backlog, at);
        yk_watchdog_next_stream(&player->watchdog);
        yk_picture_expect(picture, at);
    }
    if (picture->stream != player->feed.stream || (picture->is_expecting && !supply.is_open)) {
        player->servo.until = YK_TIME_NEVER;
        return !supply.is_open && request_key_frame(player, &supply, at);
    }
    if (picture->is_expecting) {
        yk_servo_start(&player->servo, supply.is_immediate);
        yk_dropper_start(&player->dropper);
        picture->view.has_own_shape = supply.has_own_shape;
        picture->view.captions = yk_feed_captions(&player->feed, &goal);
        yk_picture_play(picture, &player->selection, supply.has_whole_frames, player->servo.pace);
    }
    if (rest(player, &supply, at)) {
        return request_key_frame(player, &supply, at);
    }
    keep_time(player, &supply, at);
    drop_late_frames(player, &supply);
    if (picture->reports.has_progress) {
        recover(player, &supply, at);
    }
    yk_feed_follow_captions(&player->feed, &goal, &picture->view.captions);
    if (picture->is_seen) {
        yk_view_tend_captions(&picture->view, picture->facts.width, picture->facts.height, at);
    }
    return request_key_frame(player, &supply, at) || (picture->is_seen && player->picture_ms == 0);
}

/* Returns false at the end of the connection. */
static bool turn(struct player *player, yk_time until)
{
    struct pollfd ready[] = {{.fd = player->control, .events = POLLIN},
                             {.fd = player->picture.wake, .events = POLLIN},
                             {.fd = player->stream, .events = POLLIN}};
    yk_time deadline = player->stream >= 0 ? yk_servo_deadline(&player->servo) : YK_TIME_NEVER;
    yk_time now = yk_now();

    until = deadline < until ? deadline : until;
    until = now < player->dark_at && player->dark_at < until ? player->dark_at : until;
    poll(ready, sizeof ready / sizeof *ready, until > now ? (int)((until - now) / YK_MS) + 1 : 0);
    if (ready[2].revents != 0) {
        yk_feed_receive(&player->feed, player->stream);
    }
    if (ready[1].revents != 0) {
        yk_picture_turn(&player->picture, yk_now());
    }
    return ready[0].revents == 0 || obey(player);
}

static int go_on(struct player *player)
{
    struct yk_screen_facts facts;
    struct yk_refusal why;
    yk_time due = yk_now();

    while (turn(player, due)) {
        yk_time at = yk_now();
        bool must_report = player->stream >= 0 && follow_stream(player, at);

        player->picture.reports = (struct yk_picture_reports){0};
        yk_picture_prevent_hang(&player->picture, at);
        if (at < due && !must_report) {
            hide_video(player, at);
            continue;
        }
        due = at + YK_PLAYER_HEARTBEAT;
        yk_feed_tick(&player->feed, at);
        gather(player, &facts, at);
        report(player, &facts, at);
        try_other_sender(player, &facts, at);
        save_output(player, &facts, at);
        check_frame(player, &facts, at);
        hide_video(player, at);
        if (!yk_picture_tick(&player->picture, at)) {
            return yk_restart_after_hang(player->control, &player->picture);
        }
        if (yk_restart_is_needed(&player->hotplug, &player->picture, &why)) {
            return yk_restart_complain(player->control, &why);
        }
    }
    return YK_EXIT_OK;
}

/* Without a TV nothing is decoded. */
static int go_on_unplugged(struct player *player)
{
    struct yk_picture *picture = &player->picture;
    struct yk_screen_facts facts;
    yk_time due = yk_now();

    player->is_unplugged = picture->is_audio_disabled = true;
    picture->wake = -1;
    while (turn(player, due)) {
        yk_time at = yk_now();
        struct yk_supply supply = yk_feed_supply(&player->feed, at);

        skip_frames(player, &supply, at);
        picture->seen_at = picture->moved_at;
        if (at >= due) {
            due = at + YK_PLAYER_HEARTBEAT;
            yk_feed_tick(&player->feed, at);
            gather(player, &facts, at);
            facts.delay_ms = facts.hold_ms = 0;
            report(player, &facts, at);
        }
    }
    return YK_EXIT_OK;
}

static bool restrict_files(struct yk_refusal *why)
{
    struct yk_decoders decoders;

    yk_alsa_prepare();
    yk_devices_find_decoders(&decoders);
    return yk_sandbox_files(YK_SANDBOX_PLAYER, decoders.paths, why);
}

static int run(int control, const struct yk_player_options *options)
{
    static struct player player; /* too large for a stack */
    struct yk_refusal why, files;
    bool files_are_shut, is_logo_plain;
    int logo;

    player.control = control;
    player.stream = -1;
    yk_feed_init(&player.feed);
    logo = yk_logo_open(control, options->logo);
    is_logo_plain = yk_logo_is_plain(logo);
    files_are_shut = restrict_files(&files);
    if (yk_cable_is_unplugged()) {
        return yk_sandbox_memory(&why) && yk_sandbox_calls(YK_SANDBOX_PLAYER, &why)
                   ? go_on_unplugged(&player)
                   : yk_restart_complain(control, &why);
    }
    yk_output_open(&player.output, options->blank_after, yk_now());
    if (!yk_hotplug_open(&player.hotplug, options, &why) || !yk_sandbox_memory(&why) ||
        !yk_picture_open(&player.picture, &player.feed, logo, &player.hotplug.place, options,
                         &why) ||
        !yk_sandbox_calls(YK_SANDBOX_PLAYER, &why)) {
        return yk_restart_complain(control, &why);
    }
    player.picture.is_logo_plain = is_logo_plain;
    if (!files_are_shut) {
        yk_restart_complain(control, &files);
    }
    /* After a restart, the first order is the output, which applies to the logo too. */
    if (!obey(&player)) {
        return YK_EXIT_OK;
    }
    if (player.stream < 0) {
        yk_picture_stop(&player.picture, yk_now());
    }
    return go_on(&player);
}

/* Inside the same sandbox, which a driver may not get along with. */
static int check(const struct yk_player_options *options, struct yk_refusal *why)
{
    static struct player player;
    int null = open("/dev/null", O_WRONLY | O_CLOEXEC), errors = dup(STDERR_FILENO);
    enum yk_desktop desktop = yk_desktop_find();
    struct yk_refusal files;
    bool is_open;

    yk_feed_init(&player.feed);
    restrict_files(&files);
    dup2(null, STDERR_FILENO); /* libraries write about outputs that are not there */
    is_open =
        yk_sandbox_memory(why) &&
        yk_picture_open(&player.picture, &player.feed, -1, &player.hotplug.place, options, why) &&
        yk_sandbox_calls(YK_SANDBOX_PLAYER, why);
    if (is_open) {
        yk_screen_check(&player.picture, desktop);
    }
    fflush(stdout);
    dup2(errors, STDERR_FILENO);
    return is_open ? YK_EXIT_OK : (int)why->exit;
}

static const struct yk_player table = {.run = run, .check = check};
YK_MODULE(table);

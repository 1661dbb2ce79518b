/* The source "file:PATH": plays a file or folder in a loop, each video at a constant frame rate,
 * and from its prepared copy if it has one. */
#include <errno.h>
#include <libavutil/time.h>
#include <string.h>
#include <unistd.h>

#include "encoder/cadence.h"
#include "encoder/file/cache.h"
#include "encoder/file/file_error.h"
#include "encoder/file/playlist.h"
#include "encoder/file/renderer.h"
#include "encoder/file/ticks.h"
#include "encoder/source.h"

#define FIRST_CLIP_POLL_US 10000
#define GRACE_US 2000000   /* for a file that is being replaced, before the source fails */
#define LATE_MAX_US 200000 /* frames that are later than this are dropped */

struct player {
    struct yk_source *source;
    struct yk_playlist *playlist;
    struct yk_playlist_state state;
    struct yk_output_format format;
    struct yk_clip *clip;
    struct yk_copy *copy; /* of the clip; NULL: it is encoded live */
    bool is_rejected;     /* the clip */
    bool is_update;       /* the clip is a new version of the image before it */
    AVFrame *frame;
    struct yk_ticks ticks;
    /* When the clip began. Audio follows the previous clip exactly, video at the nearest tick. */
    int64_t audio_start, video_start;
    int64_t playable_at; /* when the playlist last had something to play */
    struct yk_load *load;
    int64_t busy_since; /* the end of the last wait for a tick */
    int64_t file_start; /* when the last other file ended */
    struct yk_encoder_damage damage;
};

static bool prepare(struct yk_source *source, struct yk_failure *failure)
{
    struct yk_broker broker;

    if (yk_broker_start(&broker, source->path)) {
        const char *cache = yk_cache_start(source->path, source->settings);

        yk_renderer_start();
        yk_source_confine(YK_SANDBOX_ENCODER, (const char *const[]){cache, NULL});
        yk_oversize_watch();
        source->state = yk_playlist_start(&broker, source->settings);
    }
    return source->state != NULL ||
           yk_fail(failure, YK_FAULT_PROCESS_FAILED, "check the service's task and memory limits",
                   "cannot start the file reader: %s", strerror(errno));
}

/* ---- pacing */

static void next_tick(struct player *player)
{
    struct yk_ticks *ticks = &player->ticks;
    int64_t late = av_gettime_relative() - yk_ticks_time(ticks) - LATE_MAX_US;

    ticks->count += 1 + FFMAX(late / ticks->period, 0);
}

/* All other time counts as work. */
static void wait_for_tick(struct player *player, int64_t time)
{
    int64_t now = av_gettime_relative();

    (void)yk_load_count(player->load, now - player->busy_since, LATE_MAX_US);
    player->busy_since = FFMAX(now, time);
    yk_sleep_until(time);
}

/* ---- clips */

static const struct yk_video_format *clip_format(const struct player *player)
{
    return player->copy != NULL ? &player->copy->record.format : yk_clip_format(player->clip);
}

static int64_t clip_end(const struct player *player)
{
    return av_sat_add64(player->audio_start, player->copy != NULL ? player->copy->summary.end
                                                                  : yk_clip_end(player->clip));
}

/* A folder always has an audio track, because screens pause when the tracks change. */
static bool needs_audio(const struct player *player)
{
    return player->state.is_folder || yk_clip_has_audio(player->clip) ||
           (player->copy != NULL && player->copy->summary.has_audio);
}

static int start_output(struct player *player)
{
    player->format.video = player->ticks.format;
    player->format.has_audio = needs_audio(player);
    player->format.has_variable_rate = !player->state.is_folder && yk_clip_is_still(player->clip);
    return yk_output_start(player->source->output, &player->format);
}

/* For a clip whose copy is gone or damaged. */
static void open_original(struct player *player)
{
    struct yk_failure failure;
    struct yk_clip *clip = yk_clip_open(dup(yk_clip_fd(player->clip)), yk_clip_path(player->clip),
                                        player->source->settings, &failure);

    if (clip == NULL) {
        player->is_rejected = true;
        yk_playlist_reject(player->playlist, &failure);
    } else {
        yk_clip_close(player->clip);
        player->clip = clip;
    }
}

static void begin_clip(struct player *player, bool may_use_copy)
{
    yk_copy_close(&player->copy);
    player->is_rejected = player->ticks.is_aligned = false;
    player->copy = may_use_copy ? yk_cache_open(player->clip) : NULL;
    if (player->copy == NULL && (!may_use_copy || yk_clip_is_stand_in(player->clip))) {
        open_original(player);
    }
}

/* A new version of an image only gets the remaining time, or one that is updated regularly would
 * never give way to the next file. In a playlist file, different images may have the same label. */
static bool is_update(const struct player *player, const struct yk_clip *new)
{
    const struct yk_clip *old = player->clip;

    return yk_clip_is_still(old) && yk_clip_is_still(new) &&
           strcmp(yk_clip_path(old), yk_clip_path(new)) == 0 &&
           (player->state.is_outdated || !player->state.has_playlist);
}

static int switch_if_due(struct player *player, int64_t time)
{
    int64_t end = clip_end(player), period = player->ticks.period;
    struct yk_failure failure;
    struct yk_clip *next;

    if (!player->is_rejected && yk_clip_failed(player->clip, &failure)) {
        player->is_rejected = true;
        yk_playlist_reject(player->playlist, &failure);
    }
    if (!player->state.is_outdated && (player->is_rejected || time + period / 2 < end)) {
        return 0;
    }
    next = yk_playlist_next(player->playlist);
    if (next == NULL) {
        return 0;
    }
    player->is_update = is_update(player, next);
    if (!player->is_update) {
        player->video_start = time;
        player->audio_start = llabs(end - time) <= period ? end : time;
    }
    if (strcmp(yk_clip_path(player->clip), yk_clip_path(next)) != 0) {
        player->file_start = time;
        yk_governor_next_file(&player->load->governor);
    }
    yk_clip_close(player->clip);
    player->clip = next;
    begin_clip(player, true);
    return needs_audio(player) && !player->format.has_audio ? start_output(player) : 0;
}

/* ---- frames */

static void delay_clip(struct player *player, int64_t delay)
{
    player->video_start += delay;
    player->audio_start += delay;
    player->ticks.is_aligned = false;
}

/* If even decoding alone cannot keep up, the clip plays more slowly. */
static void decode_ahead(struct player *player)
{
    int64_t wanted = yk_ticks_position(&player->ticks, player->video_start);
    int64_t behind =
        wanted - yk_clip_advance(player->clip, wanted, LATE_MAX_US + 2 * player->ticks.period);

    if (behind > LATE_MAX_US) {
        delay_clip(player, behind);
    }
}

static bool has_stored_frame(const struct player *player)
{
    return player->copy != NULL && player->copy->record.type != YK_RECORD_PICTURE;
}

/* Stored frames depend on each other, so after dropped ticks the clip continues where it was. */
static void read_ahead(struct player *player, int64_t time)
{
    int64_t behind;

    if (!yk_copy_advance(player->copy)) {
        yk_cache_discard(player->clip);
        begin_clip(player, false);
        player->video_start = player->audio_start = time;
        return;
    }
    behind = time - player->video_start - player->copy->record.time;
    if (has_stored_frame(player) && behind > player->ticks.period / 2) {
        delay_clip(player, behind);
    }
}

static int send_audio(struct player *player, int64_t time)
{
    int64_t until = time + player->ticks.period / 2 - player->audio_start;
    struct yk_output *output = player->source->output;
    AVFrame *frame = player->frame;
    struct yk_cue *cue;
    int result = 0;

    while (result >= 0 && player->copy != NULL &&
           (cue = yk_cues_next(&player->copy->audio, FFMIN(until, player->copy->summary.end))) !=
               NULL) {
        result = yk_output_stored_audio(output, (struct yk_slice){cue->data, cue->size},
                                        player->audio_start + cue->time, clip_end(player));
        free(cue);
    }
    while (result >= 0 && player->copy == NULL && yk_clip_next_audio(player->clip, until, frame)) {
        frame->pts += player->audio_start;
        result = yk_output_audio(output, frame);
    }
    return result;
}

static void play_subtitles(struct player *player)
{
    struct yk_clip_subtitles *subtitles = yk_clip_subtitles(player->clip);

    if (player->copy != NULL) {
        yk_clip_subtitles_add_stored(subtitles, &player->copy->captions);
    }
    yk_clip_subtitles_play(subtitles, player->video_start,
                           yk_ticks_position(&player->ticks, player->video_start), player->frame);
}

static int send_stored(struct player *player, int64_t time)
{
    AVPacket *packet = player->copy->packet;

    (void)yk_ticks_follow(&player->ticks, clip_format(player), 0);
    av_frame_unref(player->frame);
    play_subtitles(player);
    packet->pts = packet->dts = time;
    wait_for_tick(player, time);
    return yk_output_stored_video(player->source->output, clip_format(player), packet);
}

/* The full rate resumes before the next file, so that all screens change to it together. */
static bool may_rest(const struct player *player, int64_t time)
{
    return yk_clip_is_still(player->clip) &&
           (!player->state.has_next || clip_end(player) - time > YK_SETTLE_US);
}

/* A video that is never prepared keeps its size, and the source reports that it is too slow. */
static struct yk_leeway leeway_of(const struct player *player)
{
    bool is_video = player->copy == NULL && !yk_clip_is_still(player->clip);

    return (struct yk_leeway){.effort = is_video,
                              .size = is_video && !player->source->settings->has_size &&
                                      yk_cache_expects_copy()};
}

static int send_live(struct player *player, int64_t time)
{
    struct yk_output *output = player->source->output;
    AVFrame *frame = player->frame;
    struct yk_leeway leeway = leeway_of(player);

    yk_clip_set_scale(player->clip,
                      leeway.size ? yk_governor_reduction(&player->load->governor).scale : 1);
    if (player->copy != NULL ? yk_copy_next_picture(player->copy, frame)
                             : yk_clip_next_video(player->clip, frame)) {
        (void)yk_ticks_follow(&player->ticks, clip_format(player),
                              frame->pts + player->video_start - time);
        yk_output_set_video(output, &player->ticks.format, leeway);
    }
    play_subtitles(player);
    frame->pts = time;
    wait_for_tick(player, time);
    if (frame->buf[0] == NULL) {
        return may_rest(player, time) ? yk_output_rest(output, time)
                                      : yk_output_repeat(output, time);
    }
    return yk_clip_is_still(player->clip) ? yk_output_image(output, frame, player->is_update)
                                          : yk_output_video(output, frame);
}

/* Reads while there is time, and sends when the tick is due. */
static int play_tick(struct player *player)
{
    int64_t time = yk_ticks_time(&player->ticks);
    int result;

    yk_clip_set_seconds(player->clip, player->state.seconds);
    if (player->copy != NULL) {
        read_ahead(player, time);
    } else {
        decode_ahead(player);
    }
    if ((result = send_audio(player, time)) < 0 || (result = switch_if_due(player, time)) < 0 ||
        (result = send_audio(player, time)) < 0) {
        return result;
    }
    return has_stored_frame(player) ? send_stored(player, time) : send_live(player, time);
}

/* ---- the loop */

/* Only a video that was too slow by itself is named. An image is decoded once, before it plays. */
static void describe_overload(const struct player *player, struct yk_failure *overload)
{
    int64_t played = av_gettime_relative() - player->file_start;

    if (played >= YK_TOO_SLOW_SECONDS * (int64_t)AV_TIME_BASE && !yk_clip_is_still(player->clip)) {
        yk_fail_at(overload, YK_FAULT_SOURCE_TOO_SLOW, yk_clip_path(player->clip),
                   "this host is too slow to play it in real time",
                   "scale it down, or lower driver.size or driver.frame_rate");
    } else {
        yk_fail(overload, YK_FAULT_SOURCE_TOO_SLOW,
                "stop other programs, or lower driver.size or driver.frame_rate",
                "this host is too slow to encode every frame");
    }
}

/* A skipped file stays in the folder, so it must not hide the missing audio of another. */
static void report_warning(const struct player *player)
{
    struct yk_failure warning;

    if (player->load->governor.is_too_slow) {
        describe_overload(player, &warning);
    } else if (!yk_clip_audio_failed(player->clip, &warning)) {
        warning = player->state.skipped;
    }
    if (warning.fault == YK_FAULT_NONE) {
        (void)yk_clip_subtitles_failed(yk_clip_subtitles(player->clip), yk_clip_path(player->clip),
                                       &warning);
    }
    yk_status_warn(warning.fault == YK_FAULT_NONE ? NULL : &warning);
}

/* The fault names the file with the latest error, also while the next one begins. */
static void report_damage(struct player *player)
{
    struct yk_tally tally = yk_clip_pop_tally(player->clip);
    struct yk_failure fault;

    yk_damage_update(&player->damage, tally, av_gettime_relative());
    if (!player->damage.is_damaged) {
        yk_status_set(YK_CONCERN_PICTURE, NULL);
    } else if (tally.bad_frames > 0) {
        yk_fail_at(&fault, YK_FAULT_PICTURE_DAMAGED, yk_clip_path(player->clip),
                   "the video is damaged and the picture garbled",
                   "copy the file again, or replace it");
        yk_status_set(YK_CONCERN_PICTURE, &fault);
    }
}

static bool has_something_to_play(struct player *player)
{
    int64_t now = av_gettime_relative();

    yk_playlist_state(player->playlist, &player->state);
    if (player->state.failure.fault == YK_FAULT_NONE) {
        player->playable_at = now;
        return true;
    }
    return player->clip != NULL && !player->state.failure.needs_restart &&
           now - player->playable_at < GRACE_US;
}

/* Returns a libav error of the output, or 0 when the playlist has failed. */
static int play(struct player *player)
{
    int result;

    while (has_something_to_play(player) &&
           (player->clip = yk_playlist_next(player->playlist)) == NULL) {
        av_usleep(FIRST_CLIP_POLL_US);
    }
    if (player->clip == NULL) {
        return 0;
    }
    yk_playlist_state(player->playlist, &player->state);
    begin_clip(player, true);
    yk_ticks_start(&player->ticks, clip_format(player), 0);
    result = start_output(player);
    player->ticks.origin = yk_sender_now(player->source->sender);
    player->audio_start = player->video_start = player->busy_since = player->ticks.origin;
    while (result >= 0 && has_something_to_play(player)) {
        result = play_tick(player);
        report_warning(player);
        report_damage(player);
        next_tick(player);
    }
    return result;
}

static void run(struct yk_source *source, struct yk_failure *failure)
{
    struct player player = {.source = source,
                            .playlist = source->state,
                            .format = yk_source_format(source),
                            .load = yk_output_load(source->output),
                            .frame = av_frame_alloc()};
    int result = player.frame == NULL ? AVERROR(ENOMEM) : play(&player);

    *failure = player.state.failure;
    if (result < 0) {
        yk_fail_encoding(failure, result);
    }
    yk_status_warn(NULL);
    yk_status_set(YK_CONCERN_PICTURE, NULL);
    yk_playlist_stopped(player.playlist);
    yk_copy_close(&player.copy);
    yk_clip_close(player.clip);
    av_frame_free(&player.frame);
}

const struct yk_source_ops yk_file_source = {prepare, run};

/* The source "file:PATH": plays a file or folder in a loop, each video at a constant frame rate. */
#include <errno.h>
#include <libavutil/time.h>
#include <math.h>
#include <string.h>

#include "encoder/cadence.h"
#include "encoder/file/file_error.h"
#include "encoder/file/playlist.h"
#include "encoder/load.h"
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
    bool is_rejected; /* the clip */
    AVFrame *frame;
    int64_t origin, tick, period; /* frame number `tick` is sent next */
    /* When the clip began. Audio follows the previous clip exactly, video at the nearest tick. */
    int64_t audio_start, video_start;
    int64_t phase;                  /* of the clip's frames against the ticks */
    bool is_aligned;                /* `phase` is up to date */
    int64_t playable_at;            /* when the playlist last had something to play */
    struct yk_load load, clip_load; /* the latter since the file changed */
    struct yk_damage damage;
};

static bool prepare(struct yk_source *source, struct yk_failure *failure)
{
    struct yk_broker broker;

    if (yk_broker_start(&broker, source->path)) {
        yk_source_confine(YK_SANDBOX_ENCODER, (const char *const[]){NULL});
        yk_oversize_watch();
        source->state = yk_playlist_start(&broker, source->settings);
    }
    return source->state != NULL ||
           yk_fail(failure, YK_FAULT_PROCESS_FAILED, "check the service's task and memory limits",
                   "cannot start the file reader: %s", strerror(errno));
}

/* ---- pacing */

static int64_t tick_time(const struct player *player)
{
    return player->origin +
           llround((double)player->tick * AV_TIME_BASE / player->format.video.frame_rate);
}

/* Takes the clip's format, and counts the ticks from `time`. */
static void set_pace(struct player *player, int64_t time)
{
    player->format.video = *yk_clip_format(player->clip);
    player->period = (int64_t)(AV_TIME_BASE / player->format.video.frame_rate);
    player->origin = time;
    player->tick = 0;
    player->is_aligned = false;
}

static void next_tick(struct player *player)
{
    int64_t late = av_gettime_relative() - tick_time(player) - LATE_MAX_US;
    int64_t dropped = FFMAX(late / player->period, 0);
    int counted = (int)FFMIN(dropped, YK_FRAME_RATE_MAX);

    player->tick += 1 + dropped;
    yk_load_count(&player->load, counted, player->format.video.frame_rate);
    yk_load_count(&player->clip_load, counted, player->format.video.frame_rate);
    /* A file that has just played a second in time ends the overload of those before it. */
    if (player->clip_load.sent == 0 && player->clip_load.slow_seconds == 0) {
        player->load = player->clip_load;
    }
}

/* ---- clips */

/* A folder always has an audio track, because screens pause when the tracks change. */
static bool needs_audio(const struct player *player)
{
    return player->state.is_folder || yk_clip_has_audio(player->clip);
}

static int start_output(struct player *player)
{
    player->format.has_audio = needs_audio(player);
    player->format.has_variable_rate = !player->state.is_folder && yk_clip_is_still(player->clip);
    return yk_output_start(player->source->output, &player->format);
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
    int64_t end = av_sat_add64(player->audio_start, yk_clip_end(player->clip));
    struct yk_failure failure;
    struct yk_clip *next;

    if (!player->is_rejected && yk_clip_failed(player->clip, &failure)) {
        player->is_rejected = true;
        yk_playlist_reject(player->playlist, &failure);
    }
    if (!player->state.is_outdated && (player->is_rejected || time + player->period / 2 < end)) {
        return 0;
    }
    next = yk_playlist_next(player->playlist);
    if (next == NULL) {
        return 0;
    }
    if (!is_update(player, next)) {
        player->video_start = time;
        player->audio_start = llabs(end - time) <= player->period ? end : time;
    }
    if (strcmp(yk_clip_path(player->clip), yk_clip_path(next)) != 0) {
        player->clip_load = (struct yk_load){.is_too_slow = false};
    }
    yk_clip_close(player->clip);
    player->clip = next;
    player->is_rejected = player->is_aligned = false;
    return needs_audio(player) && !player->format.has_audio ? start_output(player) : 0;
}

/* The quarter period absorbs rounded timestamps. */
static int64_t clip_time(const struct player *player, int64_t time)
{
    return time - player->video_start + player->phase + player->period / 4;
}

/* If even decoding alone cannot keep up, the clip plays more slowly. */
static void decode_until(struct player *player, int64_t time)
{
    int64_t wanted = clip_time(player, time);
    int64_t behind =
        wanted - yk_clip_advance(player->clip, wanted, LATE_MAX_US + 2 * player->period);

    if (behind > LATE_MAX_US) {
        player->video_start += behind;
        player->audio_start += behind;
        player->is_aligned = false;
    }
}

static int send_audio(struct player *player, int64_t until)
{
    AVFrame *frame = player->frame;
    int result = 0;

    while (result >= 0 && yk_clip_next_audio(player->clip, until - player->audio_start, frame)) {
        frame->pts += player->audio_start;
        result = yk_output_audio(player->source->output, frame);
    }
    return result;
}

/* Adapts to the new frame. Without the phase, frames whose rounded timestamps fall close to the
 * boundary between two ticks would be repeated and dropped in turn. */
static int follow_clip(struct player *player, int64_t time)
{
    int result = 0;

    if (!yk_video_format_is_same(yk_clip_format(player->clip), &player->format.video)) {
        set_pace(player, time);
        result = yk_output_set_video(player->source->output, &player->format.video);
    }
    if (!player->is_aligned) {
        player->is_aligned = true;
        player->phase = llround(remainder((double)(player->frame->pts + player->video_start - time),
                                          (double)player->period));
    }
    return result;
}

/* The full rate resumes before the next file, so that all screens change to it together. */
static bool may_rest(const struct player *player, int64_t time)
{
    int64_t left = av_sat_add64(player->audio_start, yk_clip_end(player->clip)) - time;

    return yk_clip_is_still(player->clip) && (!player->state.has_next || left > YK_SETTLE_US);
}

/* Decodes while there is time, and sends when the tick is due. */
static int play_tick(struct player *player)
{
    struct yk_output *output = player->source->output;
    int64_t time = tick_time(player);
    bool is_new;
    int result;

    yk_clip_set_seconds(player->clip, player->state.seconds);
    decode_until(player, time);
    result = send_audio(player, time + player->period / 2);
    if (result < 0 || (result = switch_if_due(player, time)) < 0 ||
        (result = send_audio(player, time + player->period / 2)) < 0) {
        return result;
    }
    is_new = yk_clip_next_video(player->clip, player->frame);
    if (is_new && (result = follow_clip(player, time)) < 0) {
        return result;
    }
    yk_clip_subtitles_play(yk_clip_subtitles(player->clip), player->video_start,
                           clip_time(player, time), player->frame);
    is_new = player->frame->buf[0] != NULL;
    player->frame->pts = time;
    yk_sleep_until(time);
    return is_new                   ? yk_output_video(output, player->frame)
           : may_rest(player, time) ? yk_output_rest(output, time)
                                    : yk_output_repeat(output, time);
}

/* ---- the loop */

/* Only a video that was too slow by itself is named. An image is decoded once, before it plays. */
static void describe_overload(const struct player *player, struct yk_failure *overload)
{
    if (player->clip_load.is_too_slow && !yk_clip_is_still(player->clip)) {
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

    if (player->load.is_too_slow) {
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
    player->format.video = *yk_clip_format(player->clip);
    result = start_output(player);
    set_pace(player, yk_sender_now(player->source->sender));
    player->audio_start = player->video_start = player->origin;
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
                            .frame = av_frame_alloc()};
    int result = player.frame == NULL ? AVERROR(ENOMEM) : play(&player);

    *failure = player.state.failure;
    if (result < 0) {
        yk_fail_encoding(failure, result);
    }
    yk_status_warn(NULL);
    yk_status_set(YK_CONCERN_PICTURE, NULL);
    yk_playlist_stopped(player.playlist);
    yk_clip_close(player.clip);
    av_frame_free(&player.frame);
}

const struct yk_source_ops yk_file_source = {prepare, run};

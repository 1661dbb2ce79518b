#include "screen/ts/selector.h"

#include <math.h>
#include <stdio.h>

#include "media/language.h"

#define PROGRAM_GRACE (600 * YK_MS) /* DVB repeats each PMT within 500 ms */
#define PROGRAM_SETTLED (3 * YK_SECOND)
#define TABLES_GRACE (1500 * YK_MS)
#define AUDIO_GRACE (800 * YK_MS)
#define AUDIO_STEADY YK_SECOND
#define RETRY_RECOGNISED (5 * YK_SECOND)
#define RETRY_OTHER (60 * YK_SECOND)
#define REJECTIONS_MAX 4 /* each one quadruples the time */
#define REJECTIONS_MEMORY (7200 * YK_SECOND)

/* What arrives of a program, from worst to best. */
enum content { NOTHING, AUDIO_ONLY, UNKNOWN_VIDEO, SCRAMBLED_VIDEO, VIDEO };

static const enum yk_fault faults[] = {[NOTHING] = YK_FAULT_EMPTY_STREAM,
                                       [AUDIO_ONLY] = YK_FAULT_NO_VIDEO,
                                       [UNKNOWN_VIDEO] = YK_FAULT_UNSUPPORTED_PAYLOAD,
                                       [SCRAMBLED_VIDEO] = YK_FAULT_SCRAMBLED,
                                       [VIDEO] = YK_FAULT_NONE};

static yk_time age(const struct yk_selector *selector, yk_time then)
{
    return selector->pids->flow - then;
}

static enum yk_track_kind kind_of(const struct yk_track *track)
{
    return yk_codec_info(track->codec)->kind;
}

static struct yk_track resolve(const struct yk_selector *selector, struct yk_track track)
{
    track.codec = yk_codec_resolve(track.codec, yk_pids_find(selector->pids, track.pid)->detected);
    return track;
}

static bool looks_like(const struct yk_pid *pid, enum yk_codec codec)
{
    bool needs_start_code = pid->is_video && codec != YK_CODEC_DIRAC && codec != YK_CODEC_JPEG2000;

    return needs_start_code ? pid->has_start_code : pid->is_pes;
}

static enum content track_content(const struct yk_selector *selector, const struct yk_track *track)
{
    const struct yk_pid *pid = yk_pids_find(selector->pids, track->pid);

    if (!yk_pid_is_present(pid, selector->pids->flow)) {
        return NOTHING;
    }
    if (kind_of(track) == YK_TRACK_AUDIO) {
        return AUDIO_ONLY;
    }
    if (kind_of(track) != YK_TRACK_VIDEO) {
        return pid->is_video ? UNKNOWN_VIDEO : NOTHING;
    }
    if (yk_pid_is_scrambled(pid, selector->pids->flow)) {
        return SCRAMBLED_VIDEO;
    }
    return looks_like(pid, track->codec) || age(selector, pid->since) < TABLES_GRACE
               ? VIDEO
               : UNKNOWN_VIDEO;
}

static enum content program_content(const struct yk_selector *selector,
                                    const struct yk_program *program)
{
    enum content best = NOTHING;

    for (size_t i = 0; i < program->count && best != VIDEO; i++) {
        struct yk_track track = resolve(selector, program->tracks[i]);
        enum content content = track_content(selector, &track);

        best = content > best ? content : best;
    }
    return best;
}

/* ---- the program */

static const struct yk_program *find_program(const struct yk_selector *selector, uint16_t number)
{
    for (size_t i = 0; i < selector->tables->count; i++) {
        if (selector->tables->programs[i].number == number) {
            return &selector->tables->programs[i];
        }
    }
    return NULL;
}

static bool may_get_video(const struct yk_selector *selector, const struct yk_program *program)
{
    bool is_possible = program->count == 0;

    for (size_t i = 0; i < program->count; i++) {
        is_possible |= kind_of(&program->tracks[i]) == YK_TRACK_VIDEO;
    }
    return is_possible && age(selector, program->changed_at) < PROGRAM_GRACE;
}

/* Waits briefly for earlier programs, so that all screens choose the same one. A screen then stays
 * with its program while any of it arrives, rather than show another channel. */
static const struct yk_program *choose_program(const struct yk_selector *selector)
{
    const struct yk_program *best = find_program(selector, selector->program);
    enum content most = best != NULL ? program_content(selector, best) : NOTHING;

    if (best != NULL && age(selector, selector->program_at) >= PROGRAM_SETTLED &&
        (most != NOTHING || may_get_video(selector, best))) {
        return best;
    }
    for (size_t i = 0; i < selector->tables->count; i++) {
        const struct yk_program *program = &selector->tables->programs[i];
        enum content content = program_content(selector, program);

        if (content == VIDEO ||
            (most != VIDEO && content <= AUDIO_ONLY && may_get_video(selector, program))) {
            return program;
        }
        if (content > most) {
            best = program;
            most = content;
        }
    }
    return best;
}

/* Makes a program of whatever arrives, for a stream whose tables are missing or wrong. */
static void guess_program(const struct yk_selector *selector, struct yk_program *program)
{
    const struct yk_pids *pids = selector->pids;
    size_t videos = 0;

    *program = (struct yk_program){0};
    for (size_t i = 0; i < pids->count; i++) {
        videos += pids->all[i].is_video && yk_pid_is_present(&pids->all[i], pids->flow);
    }
    for (size_t i = 0; i < pids->count && program->count < YK_TRACKS_MAX; i++) {
        const struct yk_pid *pid = &pids->all[i];

        /* With several videos, nothing says which audio belongs to which. */
        if (pid->is_video ? age(selector, pid->since) >= TABLES_GRACE
                          : pid->is_pes && videos <= 1) {
            program->tracks[program->count++].pid = pid->number;
        }
    }
}

/* ---- audio */

double yk_selector_audio_lag(const struct yk_selector *selector, uint16_t pid)
{
    const struct yk_pids *pids = selector->pids;
    const struct yk_pid *video = yk_pids_find(pids, selector->tracks[YK_SLOT_VIDEO].pid);
    const struct yk_pid *audio = yk_pids_find(pids, pid);

    if (video->stamped_at == 0 || audio->stamped_at == 0) {
        return 0;
    }
    return yk_timestamp_diff(yk_pid_clock(video, pids->flow), yk_pid_clock(audio, pids->flow));
}

bool yk_selector_is_in_sync(const struct yk_selector *selector, uint16_t pid)
{
    return fabs(yk_selector_audio_lag(selector, pid)) <= YK_AUDIO_SKEW_MAX_S;
}

void yk_selector_reject_audio(struct yk_selector *selector)
{
    if (age(selector, selector->rejected_at) > REJECTIONS_MEMORY) {
        selector->rejections = 0;
    }
    selector->rejected = selector->tracks[YK_SLOT_AUDIO];
    selector->rejected_at = selector->pids->flow;
    selector->rejections += selector->rejections < REJECTIONS_MAX;
}

static bool is_bad(const struct yk_selector *selector, const struct yk_track *track)
{
    const struct yk_pid *pid = yk_pids_find(selector->pids, track->pid);
    const struct yk_pid *video = yk_pids_find(selector->pids, selector->tracks[YK_SLOT_VIDEO].pid);
    yk_time retry = pid->latest == track->codec ? RETRY_RECOGNISED : RETRY_OTHER;
    /* The tracks reach a timestamp jump one after the other. */
    bool is_jumping =
        age(selector, video->jumped_at) < AUDIO_GRACE || age(selector, video->since) < AUDIO_GRACE;

    return yk_pid_is_scrambled(pid, selector->pids->flow) ||
           (!is_jumping && !yk_selector_is_in_sync(selector, track->pid)) ||
           (yk_track_is_same(track, &selector->rejected) &&
            age(selector, selector->rejected_at) < retry << 2 * (selector->rejections - 1));
}

/* The first keyframe may come before the first audio packet, and must not wait for it. */
static bool is_available(const struct yk_selector *selector, const struct yk_program *program,
                         const struct yk_track *track, bool is_playing)
{
    const struct yk_pid *pid = yk_pids_find(selector->pids, track->pid);
    const struct yk_pid *video = yk_pids_find(selector->pids, selector->tracks[YK_SLOT_VIDEO].pid);
    bool is_present = yk_pid_is_present(pid, selector->pids->flow);

    if (is_playing && track->pid != selector->tracks[YK_SLOT_AUDIO].pid) {
        return is_present && pid->seen_at - pid->since >= AUDIO_STEADY;
    }
    return is_present || age(selector, program->changed_at) < AUDIO_GRACE ||
           age(selector, video->since) < AUDIO_GRACE;
}

static void choose_audio(struct yk_selector *selector, const struct yk_program *program,
                         bool is_playing)
{
    const struct yk_preferences *wanted = &selector->preferences;
    struct yk_track best = {0};
    unsigned position = 0;
    int best_score = -1;
    bool saw_bad = false;

    for (size_t i = 0; i < program->count; i++) {
        struct yk_track track = resolve(selector, program->tracks[i]);
        int score;

        if (kind_of(&track) != YK_TRACK_AUDIO) {
            continue;
        }
        score = 8 * (++position == wanted->audio_track) + 4 * !track.is_secondary +
                2 * yk_language_matches(wanted->selection.language, track.language) +
                (track.codec != wanted->avoided_codec);
        if (score <= best_score || !is_available(selector, program, &track, is_playing)) {
            continue;
        }
        if (is_bad(selector, &track)) {
            saw_bad = true;
        } else {
            best = track;
            best_score = score;
        }
    }
    selector->tracks[YK_SLOT_AUDIO] = best;
    selector->has_bad_audio = saw_bad && best.pid == 0;
}

/* ---- all tracks */

/* Video that has merely paused stays chosen: it may resume without a keyframe. */
static void choose_tracks(struct yk_selector *selector, const struct yk_program *program,
                          bool is_playing)
{
    struct yk_track *tracks = selector->tracks, video = {0}, paused = {0};
    size_t slot = YK_SLOT_SUBTITLES;

    memset(tracks + slot, 0, (YK_SLOT_END - slot) * sizeof *tracks);
    for (size_t i = 0; i < program->count; i++) {
        struct yk_track track = resolve(selector, program->tracks[i]);
        enum content content = track_content(selector, &track);

        if (content == VIDEO && video.pid == 0) {
            video = track;
        } else if (content == NOTHING && yk_track_is_same(&track, &tracks[YK_SLOT_VIDEO])) {
            paused = track;
        } else if (kind_of(&track) == YK_TRACK_SUBTITLES && slot < YK_SLOT_END) {
            tracks[slot++] = track;
        }
    }
    video = video.pid != 0 ? video : paused;
    is_playing &= yk_track_is_same(&video, &tracks[YK_SLOT_VIDEO]);
    tracks[YK_SLOT_VIDEO] = video;
    choose_audio(selector, program, is_playing);
}

void yk_selector_update(struct yk_selector *selector, bool is_playing)
{
    static const struct yk_program none;
    uint16_t wanted = selector->preferences.selection.program;
    const struct yk_program *program =
        wanted != 0 ? find_program(selector, wanted) : choose_program(selector);
    enum content content, anything = NOTHING;
    struct yk_program guessed;

    program = program != NULL ? program : &none;
    content = program_content(selector, program);
    if (content == NOTHING) {
        guess_program(selector, &guessed);
        anything = program_content(selector, &guessed);
    }
    if (wanted == 0 && anything != NOTHING && !may_get_video(selector, program)) {
        program = &guessed;
        content = anything;
    }
    if (content == VIDEO && program->number != selector->program) {
        selector->program = program->number;
        selector->program_at = selector->pids->flow;
    }
    selector->fault = faults[content];
    if (wanted != 0 && (anything != NOTHING || (program == &none && selector->tables->count > 0))) {
        selector->fault = YK_FAULT_PROGRAM_MISSING;
    }
    choose_tracks(selector, program, is_playing);
}

void yk_selector_explain(const struct yk_selector *selector, char *out, size_t capacity)
{
    const char *separator = "; available: ";
    size_t used;

    snprintf(out, capacity, "%s",
             selector->fault == YK_FAULT_UNSUPPORTED_PAYLOAD ? "unknown video codec" : "");
    if (selector->fault != YK_FAULT_PROGRAM_MISSING) {
        return;
    }
    used = (size_t)snprintf(out, capacity, "program %u", selector->preferences.selection.program);
    for (size_t i = 0; i < selector->tables->count && used < capacity; i++) {
        const struct yk_program *program = &selector->tables->programs[i];

        if (program_content(selector, program) != VIDEO) {
            continue;
        }
        if (used + sizeof ", 65535, ..." > capacity) {
            snprintf(out + used, capacity - used, ", ...");
            return;
        }
        used += (size_t)snprintf(out + used, capacity - used, "%s%u", separator, program->number);
        separator = ", ";
    }
}

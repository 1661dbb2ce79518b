#include "encoder/file/playlist.h"

#include <libavutil/time.h>
#include <pthread.h>
#include <semaphore.h>

#include "encoder/file/cache.h"
#include "encoder/file/entry.h"
#include "encoder/file/file_error.h"
#include "encoder/file/playlist_file.h"

#define POLL_US 500000        /* inotify would miss changes on network shares */
#define CHECK_BUDGET_US 50000 /* per poll, for checking new files before their turn */

/* What the player has taken. */
struct position {
    unsigned turn; /* counts the clips */
    struct yk_file file;
    int page;
    bool shows_still;
    struct yk_failure rejection;
};

struct yk_playlist {
    /* Used by the thread only. */
    struct yk_opener opener;
    struct yk_listing listing;
    size_t place; /* where the current file was last seen in the listing */

    sem_t wakeup;
    pthread_mutex_t lock; /* for all that follows; never held during I/O */
    struct position position;
    struct yk_clip *next;
    struct yk_file next_file;
    struct yk_playlist_state state;
};

/* ---- the next clip */

/* Drops the clip if the player has moved on since `position`. */
static void offer(struct yk_playlist *playlist, const struct position *position,
                  struct yk_clip *clip, const struct yk_file *file)
{
    pthread_mutex_lock(&playlist->lock);
    if (playlist->position.turn == position->turn) {
        FFSWAP(struct yk_clip *, playlist->next, clip);
        playlist->next_file = *file;
    }
    pthread_mutex_unlock(&playlist->lock);
    yk_clip_close(clip);
}

static bool needs_opening(struct yk_playlist *playlist, const struct position *position,
                          const struct yk_file *file)
{
    bool is_needed;

    pthread_mutex_lock(&playlist->lock);
    is_needed = playlist->position.turn == position->turn &&
                (playlist->next == NULL || !yk_same_file(&playlist->next_file, file) ||
                 playlist->next_file.seconds != file->seconds);
    pthread_mutex_unlock(&playlist->lock);
    return is_needed;
}

/* False if the entry has nothing to play from that page on. */
static bool offer_entry(struct yk_playlist *playlist, const struct position *position,
                        struct yk_listing_entry *entry, int first_page)
{
    int page = yk_entry_next_page(entry, first_page);
    struct yk_clip *clip = NULL;

    if (page == YK_NO_PAGE || (position->shows_still && page == position->page &&
                               yk_same_file(&entry->file, &position->file))) {
        return false;
    }
    if (!needs_opening(playlist, position, &entry->file)) {
        return true;
    }
    if ((clip = yk_entry_open(&playlist->opener, entry, page)) == NULL) {
        return false;
    }
    offer(playlist, position, clip, &entry->file);
    return true;
}

/* A file that was replaced while it played is followed by its new version, and one that has left a
 * playlist file by the entry that took its place. False if nothing follows. */
static bool prepare_next(struct yk_playlist *playlist, const struct position *position)
{
    const struct yk_listing *listing = &playlist->listing;
    struct yk_listing_entry *current = yk_listing_find(listing, &position->file);
    size_t place = yk_listing_position(listing, position->file.name), first;

    if (place < listing->count || !listing->has_playlist) {
        playlist->place = place;
    }
    if (current != NULL && offer_entry(playlist, position, current, position->page + 1)) {
        return true;
    }
    first = FFMIN(playlist->place, listing->count) + (current != NULL);
    for (size_t i = 0; i < listing->count; i++) {
        if (offer_entry(playlist, position, &listing->entries[(first + i) % listing->count], 0)) {
            return true;
        }
    }
    offer(playlist, position, NULL, &position->file);
    return false;
}

static void check_files(struct yk_playlist *playlist)
{
    int64_t deadline = av_gettime_relative() + CHECK_BUDGET_US;

    for (size_t i = 0; i < playlist->listing.count && av_gettime_relative() < deadline; i++) {
        yk_entry_check(&playlist->opener, &playlist->listing.entries[i]);
    }
}

/* ---- state */

static void describe_files(const struct yk_playlist *playlist, struct yk_playlist_state *state)
{
    const struct yk_listing *listing = &playlist->listing;
    const struct yk_failure *first = NULL;
    char others[YK_REFUSAL_MAX] = "";
    size_t bad = 0, idle = 0;

    for (size_t i = 0; i < listing->count; i++) {
        const struct yk_listing_entry *entry = &listing->entries[i];

        idle += entry->phase != YK_HOURS_DUE;
        bad += entry->check == YK_ENTRY_BAD;
        if (first == NULL) {
            first = entry->failure;
        } else if (entry->failure != NULL) {
            yk_append(others, sizeof others, ", ", "%s%s%s",
                      others[0] == '\0' ? "; also skipped: " : "",
                      entry->check == YK_ENTRY_GOOD ? "part of " : "",
                      yk_file_label(&entry->file, entry->file.name));
        }
    }
    if (listing->damage.fault != YK_FAULT_NONE) {
        state->failure = listing->damage;
    } else if (listing->has_playlist && idle == listing->count) {
        yk_fail(&state->failure, YK_FAULT_FOLDER_EMPTY,
                idle == 0 ? "add an image or a video" : "add a new one, or set a later last day",
                idle == 0 ? "the playlist is empty" : "all files in the playlist have expired");
    } else if (listing->count == 0) {
        yk_fail_at(&state->failure, YK_FAULT_FOLDER_EMPTY, playlist->opener.broker.path,
                   "the folder is empty",
                   "copy videos or images into it (subfolders are not played)");
    } else if (first != NULL && bad > 0 && !listing->is_folder) {
        state->failure = *first;
    } else if (first != NULL && bad + idle == listing->count) {
        yk_fail(&state->failure, YK_FAULT_FOLDER_EMPTY, NULL, "no playable file: %s%s",
                yk_failure_describe(first).detail, others);
        state->failure.needs_restart = first->needs_restart;
    } else if (first != NULL) {
        yk_fail(&state->skipped, YK_FAULT_FILE_SKIPPED, NULL, "skipped %s%s",
                yk_failure_describe(first).detail, others);
    }
}

static void publish(struct yk_playlist *playlist, const struct position *position,
                    struct yk_playlist_state *state)
{
    const struct yk_listing_entry *current = yk_listing_find(&playlist->listing, &position->file);

    state->has_playlist = playlist->listing.has_playlist;
    state->is_folder = playlist->listing.is_folder;
    pthread_mutex_lock(&playlist->lock);
    state->seconds = playlist->state.seconds;
    /* A playlist file that is being saved in place must not end the clip. */
    if (playlist->position.turn == position->turn &&
        playlist->listing.damage.fault == YK_FAULT_NONE) {
        state->is_outdated =
            current == NULL || current->phase != YK_HOURS_DUE || current->check == YK_ENTRY_BAD;
        state->seconds = current != NULL ? current->file.seconds : state->seconds;
    }
    playlist->state = *state;
    pthread_mutex_unlock(&playlist->lock);
}

static void report_hours(const struct yk_listing *listing)
{
    struct yk_failure warning;

    yk_fail(&warning, YK_FAULT_OFF_HOURS, NULL, "no file is due now; sending black");
    yk_status_set(YK_CONCERN_HOURS, listing->is_off_hours ? &warning : NULL);
}

/* False when the process has to restart. */
static bool update(struct yk_playlist *playlist)
{
    int error = yk_listing_update(&playlist->listing, &playlist->opener.broker);
    struct yk_playlist_state state = {.is_folder = false};
    struct position position;
    struct yk_listing_entry *current;

    pthread_mutex_lock(&playlist->lock);
    position = playlist->position;
    playlist->position.rejection.fault = YK_FAULT_NONE;
    playlist->state.is_folder = playlist->listing.is_folder;
    pthread_mutex_unlock(&playlist->lock);
    current = yk_listing_find(&playlist->listing, &position.file);
    if (current != NULL && position.rejection.fault != YK_FAULT_NONE) {
        yk_entry_reject(current, &position.rejection);
    }
    /* Checks must not delay the first clip. */
    if (!prepare_next(playlist, &position) || position.turn > 0) {
        check_files(playlist);
    }
    if (playlist->opener.restart.needs_restart) {
        state.failure = playlist->opener.restart;
    } else if (error != 0) {
        yk_fail_file(&state.failure, playlist->opener.broker.path, AVERROR(error));
    } else {
        describe_files(playlist, &state);
    }
    publish(playlist, &position, &state);
    report_hours(&playlist->listing);
    yk_cache_read_refusals(&playlist->listing);
    return !state.failure.needs_restart;
}

static void *watch(void *context)
{
    struct yk_playlist *playlist = context;

    while (update(playlist)) {
        int64_t due = av_gettime_relative() + POLL_US;
        struct timespec until = {due / AV_TIME_BASE, (long)(due % AV_TIME_BASE * 1000)};

        (void)sem_clockwait(&playlist->wakeup, CLOCK_MONOTONIC, &until);
    }
    return NULL;
}

/* ---- the player's side */

struct yk_playlist *yk_playlist_start(const struct yk_broker *broker,
                                      const struct yk_encoder_settings *settings)
{
    struct yk_playlist *playlist = calloc(1, sizeof *playlist);
    pthread_t thread;

    if (playlist == NULL) {
        return NULL;
    }
    playlist->opener.broker = *broker;
    playlist->opener.settings = settings;
    playlist->opener.started_at =
        av_gettime() - AV_TIME_BASE; /* the fence precedes the loading of libraries */
    yk_playlist_file_init();
    sem_init(&playlist->wakeup, 0, 0);
    pthread_mutex_init(&playlist->lock, NULL);
    errno = pthread_create(&thread, NULL, watch, playlist);
    if (errno != 0) {
        free(playlist);
        return NULL;
    }
    pthread_detach(thread);
    return playlist;
}

void yk_playlist_state(struct yk_playlist *playlist, struct yk_playlist_state *state)
{
    pthread_mutex_lock(&playlist->lock);
    *state = playlist->state;
    state->has_next = playlist->next != NULL;
    pthread_mutex_unlock(&playlist->lock);
}

struct yk_clip *yk_playlist_next(struct yk_playlist *playlist)
{
    struct yk_clip *clip;

    pthread_mutex_lock(&playlist->lock);
    clip = playlist->next;
    if (clip != NULL) {
        playlist->next = NULL;
        playlist->position = (struct position){.turn = playlist->position.turn + 1,
                                               .file = playlist->next_file,
                                               .page = yk_clip_page(clip),
                                               .shows_still = yk_clip_is_still(clip)};
        playlist->state.is_outdated = false;
        playlist->state.seconds = playlist->next_file.seconds;
        sem_post(&playlist->wakeup);
    }
    pthread_mutex_unlock(&playlist->lock);
    return clip;
}

void yk_playlist_reject(struct yk_playlist *playlist, const struct yk_failure *failure)
{
    pthread_mutex_lock(&playlist->lock);
    playlist->position.rejection = *failure;
    pthread_mutex_unlock(&playlist->lock);
    sem_post(&playlist->wakeup);
}

void yk_playlist_stopped(struct yk_playlist *playlist)
{
    pthread_mutex_lock(&playlist->lock);
    playlist->position.shows_still = false;
    pthread_mutex_unlock(&playlist->lock);
}

#include "encoder/file/playlist.h"

#include <libavutil/time.h>
#include <malloc.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/mman.h>
#include <unistd.h>

#include "encoder/file/cache.h"
#include "encoder/file/container.h"
#include "encoder/file/file_error.h"
#include "encoder/file/listing.h"
#include "encoder/file/playlist_file.h"

#define POLL_US 500000        /* inotify would miss changes on network shares */
#define SETTLE_US 500000      /* a video modified more recently may still be being copied */
#define CHECK_BUDGET_US 50000 /* per poll, for checking new files before their turn */
#define RETRY_US 60000000     /* for a bad file that has not changed: its disk may recover */
#define RETRY_OPEN_US 2000000 /* the same, if it could not even be opened */

/* What the player has taken. */
struct position {
    unsigned turn; /* counts the clips */
    struct yk_file file;
    bool shows_still; /* that is the whole file */
    int next_page;    /* of that file; 0: none */
    struct yk_failure rejection;
};

struct yk_playlist {
    /* Used by the thread only. */
    struct yk_broker broker;
    const struct yk_encoder_settings *settings;
    struct yk_listing listing;
    size_t place;              /* where the current file was last seen in the listing */
    int64_t started_at;        /* wall clock */
    struct yk_failure restart; /* a failure that a new process may not have */

    sem_t wakeup;
    pthread_mutex_t lock; /* for all that follows; never held during I/O */
    struct position position;
    struct yk_clip *next;
    struct yk_file next_file;
    struct yk_playlist_state state;
};

static int64_t microseconds(struct timespec time)
{
    return av_clip64(time.tv_sec, 0, UINT32_MAX) * AV_TIME_BASE + time.tv_nsec / 1000;
}

/* ---- opening a file */

static const char *label_or(const struct yk_file *file, const char *otherwise)
{
    return file->label[0] != '\0' ? file->label : otherwise;
}

static bool is_new(const struct yk_playlist *playlist, const struct stat *info)
{
    int64_t changed_at = microseconds(info->st_ctim);

    return changed_at >= playlist->started_at && changed_at <= av_gettime();
}

/* The agent's fence hides the folders of key and state. In the folders above those, it allows only
 * the entries that existed when the encoder started, so a new one needs a restart. */
static void explain_open_error(struct yk_playlist *playlist, const struct yk_file *file,
                               const char *path, struct yk_failure *failure)
{
    const char *shown = label_or(file, path);
    int error = errno;

    if (file->info.st_mode != 0 && !S_ISREG(file->info.st_mode)) {
        yk_fail_at(failure, YK_FAULT_FILE_UNREADABLE, shown, "not a regular file",
                   "use a video, an image or a folder");
    } else if (error == EACCES && access(path, R_OK) == 0) {
        yk_fail_at(
            failure, YK_FAULT_FILE_UNREADABLE, shown, "blocked by the sandbox",
            "keep media in a folder of its own, apart from the key, state and configuration");
        failure->needs_restart = true;
    } else {
        yk_fail_file(failure, shown, AVERROR(error));
    }
    if (failure->needs_restart && is_new(playlist, &file->info)) {
        playlist->restart = *failure;
    }
}

static bool is_being_written(const struct yk_file *file, const char *path)
{
    int64_t age = av_gettime() - microseconds(file->info.st_mtim);
    struct stat info;

    if (age >= 0 && age < SETTLE_US) {
        av_usleep((unsigned)(SETTLE_US - age));
    }
    return stat(path, &info) != 0 || !yk_same_content(&info, &file->info);
}

/* `failure` is NULL for a playable file. */
static void record_check(struct yk_entry *entry, const struct yk_failure *failure, int64_t retry_us)
{
    free(entry->failure);
    entry->failure = failure == NULL ? NULL : malloc(sizeof *failure);
    if (entry->failure != NULL) {
        *entry->failure = *failure;
    }
    entry->is_checked = true;
    entry->retry_at = av_gettime_relative() + retry_us;
}

/* A greyscale image, whose pixels are the zeros of a hole. */
static int open_black(void)
{
    static const char header[] = "P5\n640 360\n255\n";
    int fd = memfd_create("black", MFD_CLOEXEC);

    if (fd >= 0 && (write(fd, header, sizeof header - 1) < 0 ||
                    ftruncate(fd, (off_t)sizeof header - 1 + 640 * 360) != 0)) {
        close(fd);
        return -1;
    }
    return fd;
}

/* A page that may never finish must not hold up the other files, so it is deferred. */
static struct yk_clip *open_page(struct yk_playlist *playlist, struct yk_entry *entry, int page)
{
    bool is_doubtful = !entry->is_checked || entry->failure != NULL;
    char path[PATH_MAX];
    struct yk_failure failure;
    struct yk_clip *clip;
    int fd;

    (void)yk_broker_path(&playlist->broker, entry->file.name, path);
    fd = strcmp(entry->file.name, YK_BLACK_NAME) == 0
             ? open_black()
             : yk_broker_open(&playlist->broker, entry->file.name);
    if (fd < 0) {
        explain_open_error(playlist, &entry->file, path, &failure);
        record_check(entry, &failure, RETRY_OPEN_US);
        return NULL;
    }
    clip = yk_cache_stand_in(fd, label_or(&entry->file, path));
    if (clip == NULL) {
        clip = yk_clip_open_page(fd, label_or(&entry->file, path), page, is_doubtful,
                                 playlist->settings, &failure);
    }
    if (clip == NULL && failure.fault == YK_FAULT_NONE) {
        return NULL;
    }
    entry->failed_page = clip == NULL ? page : 0;
    if (clip != NULL && !yk_clip_is_still(clip) && is_being_written(&entry->file, path)) {
        yk_clip_close(clip);
        clip = NULL;
        yk_fail_file(&failure, label_or(&entry->file, path), YK_ERROR_CHANGED);
    }
    record_check(entry, clip == NULL ? &failure : NULL, RETRY_US);
    malloc_trim(0); /* or the memory of a large photo stays with the process */
    return clip;
}

static struct yk_clip *open_entry(struct yk_playlist *playlist, struct yk_entry *entry, int page)
{
    if (entry->failed_page != 0) {
        yk_clip_close(open_page(playlist, entry, entry->failed_page));
    }
    return entry->failed_page == 0 ? open_page(playlist, entry, page) : NULL;
}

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

/* A file that was replaced while it played is followed by its new version, and one that has left a
 * playlist file by the entry that took its place. */
static void prepare_next(struct yk_playlist *playlist, const struct position *position)
{
    const struct yk_listing *listing = &playlist->listing;
    const struct yk_entry *current = yk_listing_find(listing, &position->file);
    size_t place = yk_listing_position(listing, position->file.name), first;

    if (place < listing->count || !listing->has_playlist) {
        playlist->place = place;
    }
    first = FFMIN(playlist->place, listing->count) + (current != NULL && position->next_page == 0);
    for (size_t i = 0; i < listing->count; i++) {
        struct yk_entry *entry = &listing->entries[(first + i) % listing->count];
        struct yk_clip *clip;

        if (entry->phase != YK_HOURS_DUE ||
            (entry->failure != NULL && av_gettime_relative() < entry->retry_at)) {
            continue;
        }
        if (entry == current && position->shows_still) {
            break;
        }
        if (!needs_opening(playlist, position, &entry->file)) {
            return;
        }
        clip = open_entry(playlist, entry, entry == current ? position->next_page : 0);
        if (clip != NULL) {
            offer(playlist, position, clip, &entry->file);
            return;
        }
    }
    offer(playlist, position, NULL, &position->file);
}

static void check_new_files(struct yk_playlist *playlist)
{
    int64_t deadline = av_gettime_relative() + CHECK_BUDGET_US;

    for (size_t i = 0; i < playlist->listing.count && av_gettime_relative() < deadline; i++) {
        if (!playlist->listing.entries[i].is_checked &&
            playlist->listing.entries[i].phase == YK_HOURS_DUE) {
            yk_clip_close(open_entry(playlist, &playlist->listing.entries[i], 0));
        }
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
        const struct yk_entry *entry = &listing->entries[i];

        if (entry->phase != YK_HOURS_DUE) {
            idle++;
        } else if (entry->failure != NULL && bad++ == 0) {
            first = entry->failure;
        } else if (entry->failure != NULL) {
            yk_append(others, sizeof others, ", ", "%s%s", bad == 2 ? "; also skipped: " : "",
                      label_or(&entry->file, entry->file.name));
        }
    }
    if (listing->damage.fault != YK_FAULT_NONE) {
        state->failure = listing->damage;
    } else if (listing->has_playlist && idle == listing->count) {
        yk_fail(&state->failure, YK_FAULT_FOLDER_EMPTY,
                idle == 0 ? "add an image or a video" : "add a new one, or set a later last day",
                idle == 0 ? "the playlist is empty" : "all files in the playlist have expired");
    } else if (listing->count == 0) {
        yk_fail_at(&state->failure, YK_FAULT_FOLDER_EMPTY, playlist->broker.path,
                   "the folder is empty",
                   "copy videos or images into it (subfolders are not played)");
    } else if (first != NULL && !listing->is_folder) {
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
    const struct yk_entry *current = yk_listing_find(&playlist->listing, &position->file);

    state->has_playlist = playlist->listing.has_playlist;
    state->is_folder = playlist->listing.is_folder;
    pthread_mutex_lock(&playlist->lock);
    state->seconds = playlist->state.seconds;
    /* A playlist file that is being saved in place must not end the clip. */
    if (playlist->position.turn == position->turn &&
        playlist->listing.damage.fault == YK_FAULT_NONE) {
        state->is_outdated =
            current == NULL || current->phase != YK_HOURS_DUE || current->failure != NULL;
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
    int error = yk_listing_update(&playlist->listing, &playlist->broker);
    struct yk_playlist_state state = {.is_folder = false};
    struct position position;
    struct yk_entry *current;

    pthread_mutex_lock(&playlist->lock);
    position = playlist->position;
    playlist->position.rejection.fault = YK_FAULT_NONE;
    playlist->state.is_folder = playlist->listing.is_folder;
    pthread_mutex_unlock(&playlist->lock);
    current = yk_listing_find(&playlist->listing, &position.file);
    if (current != NULL && position.rejection.fault != YK_FAULT_NONE) {
        record_check(current, &position.rejection, RETRY_US);
    }
    prepare_next(playlist, &position);
    if (position.turn > 0) {
        check_new_files(playlist);
    }
    if (playlist->restart.needs_restart) {
        state.failure = playlist->restart;
    } else if (error != 0) {
        yk_fail_file(&state.failure, playlist->broker.path, AVERROR(error));
    } else {
        describe_files(playlist, &state);
    }
    publish(playlist, &position, &state);
    report_hours(&playlist->listing);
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
    playlist->broker = *broker;
    playlist->settings = settings;
    playlist->started_at =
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
                                               .shows_still = yk_clip_is_still(clip) &&
                                                              yk_clip_facts(clip).pages <= 1,
                                               .next_page = yk_clip_next_page(clip)};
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

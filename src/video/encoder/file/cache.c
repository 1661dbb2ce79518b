#include "encoder/file/cache.h"

#include <dirent.h>
#include <fcntl.h>
#include <libavutil/avstring.h>
#include <pthread.h>
#include <sys/socket.h>

#include "base/file.h"
#include "encoder/file/cache_server.h"

#define REFUSED_MAX 256

static struct {
    const struct yk_encoder_settings *settings; /* NULL: there is no cache */
    int folder, socket;
    _Atomic bool expects_copy;               /* of `requested` */
    pthread_mutex_t lock;                    /* for all that follows */
    struct yk_copy_key requested;            /* last */
    struct yk_copy_key refused[REFUSED_MAX]; /* videos that are not being prepared */
    size_t refused_count;
} cache = {.lock = PTHREAD_MUTEX_INITIALIZER};

const char *yk_cache_start(const char *path, const struct yk_encoder_settings *settings)
{
    if (settings->cache == NULL ||
        (cache.folder = open(settings->cache, O_RDONLY | O_DIRECTORY | O_NOFOLLOW)) < 0 ||
        (cache.socket = yk_cache_server_start(path, cache.folder, settings)) < 0) {
        return NULL;
    }
    cache.settings = settings;
    return settings->cache;
}

static struct yk_copy_key key_of(int original)
{
    struct stat info = {.st_mode = 0};

    (void)fstat(original, &info);
    return yk_copy_key_of(&info, cache.settings);
}

static struct yk_copy *open_copy(int original, bool *exists)
{
    struct yk_copy_key key = key_of(original);
    int fd = openat(cache.folder, key.name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY);

    *exists = fd >= 0 || errno != ENOENT;
    return fd < 0 ? NULL : yk_copy_open(fd, &key);
}

struct yk_clip *yk_cache_stand_in(int fd, const char *path)
{
    struct yk_copy *copy = cache.settings != NULL ? open_copy(fd, &(bool){false}) : NULL;
    struct yk_clip *clip = copy != NULL && !copy->summary.has_subtitles
                               ? yk_clip_stand_in(fd, path, cache.settings, &copy->record.format)
                               : NULL;

    yk_copy_close(&copy);
    return clip;
}

static bool contains(const struct yk_copy_key *keys, size_t count, const struct yk_copy_key *key)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(keys[i].name, key->name) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_refused(const struct yk_copy_key *key)
{
    return contains(cache.refused, FFMIN(cache.refused_count, REFUSED_MAX), key);
}

static void request(const struct yk_clip *clip, bool is_damaged)
{
    struct yk_cache_request request = {.key = key_of(yk_clip_fd(clip)), .is_damaged = is_damaged};

    pthread_mutex_lock(&cache.lock);
    cache.requested = request.key;
    cache.expects_copy = !is_refused(&request.key);
    pthread_mutex_unlock(&cache.lock);
    snprintf(request.label, sizeof request.label, "%s", yk_file_base(yk_clip_path(clip)));
    (void)send(cache.socket, &request, sizeof request, MSG_DONTWAIT | MSG_NOSIGNAL);
}

struct yk_copy *yk_cache_open(struct yk_clip *clip)
{
    struct yk_copy *copy;
    bool exists;

    if (cache.settings == NULL || yk_clip_is_still(clip)) {
        return NULL;
    }
    copy = open_copy(yk_clip_fd(clip), &exists);
    if (copy == NULL) {
        request(clip, exists);
    }
    return copy;
}

void yk_cache_discard(struct yk_clip *clip)
{
    request(clip, true);
}

bool yk_cache_expects_copy(void)
{
    return cache.expects_copy;
}

/* ---- refusals */

/* A copy whose file has ended or is not listed. Without a playlist file, every file plays. */
static bool find_unused(const struct yk_listing *listing, struct yk_copy_key *unused)
{
    struct yk_copy_key *used =
        listing->has_playlist && listing->count > 0 ? calloc(listing->count, sizeof *used) : NULL;
    DIR *folder = used != NULL ? opendir(cache.settings->cache) : NULL;
    bool is_found = false;

    if (folder == NULL) {
        free(used);
        return false;
    }
    for (size_t i = 0; i < listing->count; i++) {
        if (listing->entries[i].phase != YK_HOURS_ENDED) {
            used[i] = yk_copy_key_of(&listing->entries[i].file.info, cache.settings);
        }
    }
    for (const struct dirent *file; !is_found && (file = readdir(folder)) != NULL;) {
        av_strlcpy(unused->name, file->d_name, sizeof unused->name);
        is_found = strlen(file->d_name) == sizeof unused->name - 1 &&
                   !contains(used, listing->count, unused);
    }
    closedir(folder);
    free(used);
    return is_found;
}

void yk_cache_read_refusals(const struct yk_listing *listing)
{
    struct yk_cache_refusal refusal;
    struct yk_cache_request *again = &refusal.request;

    while (cache.settings != NULL &&
           recv(cache.socket, &refusal, sizeof refusal, MSG_DONTWAIT) == sizeof refusal) {
        if (refusal.lacks_room && find_unused(listing, &again->unused)) {
            (void)send(cache.socket, again, sizeof *again, MSG_DONTWAIT | MSG_NOSIGNAL);
            continue;
        }
        pthread_mutex_lock(&cache.lock);
        if (!is_refused(&again->key)) {
            cache.refused[cache.refused_count++ % REFUSED_MAX] = again->key;
        }
        cache.expects_copy = !is_refused(&cache.requested);
        pthread_mutex_unlock(&cache.lock);
    }
}

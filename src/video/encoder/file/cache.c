#include "encoder/file/cache.h"

#include <fcntl.h>
#include <sys/socket.h>

#include "base/file.h"
#include "encoder/file/cache_server.h"

#define REFUSED_MAX 256

static struct {
    const struct yk_encoder_settings *settings; /* NULL: there is no cache */
    int folder, socket;
    struct yk_copy_key refused[REFUSED_MAX]; /* videos that are not being prepared */
    size_t refused_count;
} cache;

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
    struct yk_copy_key key;

    (void)yk_copy_key_of(&key, original, "", cache.settings);
    return key;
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

static void request(const struct yk_clip *clip, bool is_damaged)
{
    struct yk_cache_request request = {.key = key_of(yk_clip_fd(clip)), .is_damaged = is_damaged};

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

static bool is_refused(struct yk_copy_key key)
{
    for (size_t i = 0; i < FFMIN(cache.refused_count, REFUSED_MAX); i++) {
        if (memcmp(&cache.refused[i], &key, sizeof key) == 0) {
            return true;
        }
    }
    return false;
}

bool yk_cache_expects_copy(const struct yk_clip *clip)
{
    struct yk_copy_key key;

    if (cache.settings == NULL) {
        return false;
    }
    while (recv(cache.socket, &key, sizeof key, MSG_DONTWAIT) == sizeof key) {
        if (!is_refused(key)) {
            cache.refused[cache.refused_count++ % REFUSED_MAX] = key;
        }
    }
    return !is_refused(key_of(yk_clip_fd(clip)));
}

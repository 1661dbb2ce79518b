#include "encoder/file/cache.h"

#include <fcntl.h>
#include <sys/socket.h>

#include "base/file.h"
#include "encoder/file/cache_server.h"

#define NOTES_MAX 256
#define SMALL_PIXELS_MIN (480 * 270)

/* What is known about a video that is encoded live. */
struct note {
    struct yk_copy_key key;
    int pixels; /* 0: its own size */
    bool is_refused;
};

static struct {
    const struct yk_encoder_settings *settings; /* NULL: there is no cache */
    int folder, socket;
    struct note notes[NOTES_MAX];
    size_t note_count;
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

/* ---- playing meanwhile */

static struct note *note_for(struct yk_copy_key key)
{
    struct note *note;

    for (note = cache.notes; note < cache.notes + NOTES_MAX; note++) {
        if (memcmp(&note->key, &key, sizeof key) == 0) {
            return note;
        }
    }
    note = &cache.notes[cache.note_count++ % NOTES_MAX];
    *note = (struct note){.key = key};
    return note;
}

/* NULL unless the clip may be smaller. One that is never prepared keeps its size, and the source
 * reports that it is too slow. */
static struct note *note_if_waiting(const struct yk_clip *clip)
{
    struct yk_copy_key refused;
    struct note *note;

    if (cache.settings == NULL || cache.settings->has_size || yk_clip_is_still(clip)) {
        return NULL;
    }
    while (recv(cache.socket, &refused, sizeof refused, MSG_DONTWAIT) == sizeof refused) {
        note_for(refused)->is_refused = true;
    }
    note = note_for(key_of(yk_clip_fd(clip)));
    return note->is_refused ? NULL : note;
}

bool yk_cache_shrink(struct yk_clip *clip)
{
    struct note *note = note_if_waiting(clip);
    int pixels = yk_clip_format(clip)->width * yk_clip_format(clip)->height / 2;

    if (note == NULL || pixels < SMALL_PIXELS_MIN) {
        return false;
    }
    note->pixels = pixels;
    yk_clip_limit(clip, pixels);
    return true;
}

void yk_cache_keep_small(struct yk_clip *clip)
{
    const struct note *note = note_if_waiting(clip);

    if (note != NULL && note->pixels != 0) {
        yk_clip_limit(clip, note->pixels);
    }
}

#include "box/content/upload.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/cache_folder.h"
#include "base/file.h"
#include "box/content/all_sources.h"
#include "box/content/lost.h"
#include "box/content/opening.h"
#include "box/probe.h"

#define UPLOADS_MAX 16
#define RESERVE_BYTES (256LL << 20)
#define SYNC_BYTES (32LL << 20) /* a power cut loses at most this much of an upload */
#define MB 1000000
#define GB (1000 * MB)

static pthread_mutex_t reserving = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t probing = PTHREAD_MUTEX_INITIALIZER; /* a decoder needs much memory */
static json_int_t this_run; /* random; 0 trusts nothing that is not synced */

enum rounding { DOWN, UP };

struct size_text {
    char text[32];
};

/* "640 MB" or "214.8 GB" */
static struct size_text size_text(json_int_t bytes, enum rounding rounding)
{
    json_int_t step = bytes < GB ? MB : GB / 10;
    json_int_t steps = bytes / step + (rounding == UP && bytes % step != 0);
    struct size_text size;

    snprintf(size.text, sizeof size.text, "%.12g %s", (double)steps / (bytes < GB ? 1 : 10),
             bytes < GB ? "MB" : "GB");
    return size;
}

static void draw_run(void)
{
    yk_random(&this_run, sizeof this_run, &(struct yk_refusal){0});
}

/* After a power cut, a file can be longer than the data that has reached the disk. */
static bool is_trusted(const struct yk_content_item *upload)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;

    pthread_once(&once, draw_run);
    return this_run != 0 && upload->writer == this_run;
}

/* The last byte counts only once the file is published, so that a piece always remains. */
json_int_t yk_upload_offset(const struct yk_content_item *upload)
{
    json_int_t limit = is_trusted(upload) ? upload->bytes - 1 : upload->synced;

    return MIN(upload->size, limit);
}

/* A running source's prepared videos count as free, because it deletes them when the disk fills. */
static struct yk_upload_space measure(json_int_t pending)
{
    struct statvfs disk = {0};

    statvfs(YK_CONTENT_FOLDER, &disk);

    json_int_t block = (json_int_t)disk.f_frsize, cached = yk_cache_bytes_beside(YK_CONTENT_FOLDER);

    return (struct yk_upload_space){
        MAX(0, (json_int_t)disk.f_bavail * block + cached - RESERVE_BYTES - pending),
        (json_int_t)disk.f_blocks * block};
}

struct yk_upload_space yk_upload_space(void)
{
    return measure(yk_content_pending_bytes());
}

/* Returns the file that an upload replaces, or the end of the list. NULL if that is full. */
static struct yk_content_item *find_place(struct yk_content_store *store, const char *name)
{
    size_t at = 0;

    while (at < store->files.count && strcmp(store->files.items[at].name, name) != 0) {
        at++;
    }
    if (at == YK_CONTENT_FILES_MAX) {
        yk_box_fail(store->reply, YK_BOX_FULL, NULL,
                    "a source holds at most %d files; remove one first", YK_CONTENT_FILES_MAX);
        return NULL;
    }
    return &store->files.items[at];
}

/* ---- beginning */

static bool check_limits(struct yk_content_store *store, const char *name, json_int_t bytes)
{
    if (strlen(name) > YK_CONTENT_NAME_MAX) {
        return yk_box_fail(store->reply, YK_BOX_INVALID, "name",
                           "the file's name has %zu bytes, and the limit is %d; rename the file",
                           strlen(name), YK_CONTENT_NAME_MAX);
    }
    if (bytes == 0) {
        return yk_box_fail(store->reply, YK_BOX_UNPLAYABLE, "bytes",
                           "the file is empty; export or copy it again");
    }
    if (bytes > YK_UPLOAD_BYTES_MAX) {
        return yk_box_fail(store->reply, YK_BOX_TOO_LARGE, "bytes",
                           "the file has %s, and the limit is %s; shorten or compress it",
                           size_text(bytes, UP).text, size_text(YK_UPLOAD_BYTES_MAX, DOWN).text);
    }
    if (store->uploads.count >= UPLOADS_MAX) {
        return yk_box_fail(store->reply, YK_BOX_FULL, NULL,
                           "this source has %d unfinished uploads; finish or discard one first",
                           UPLOADS_MAX);
    }
    return find_place(store, name) != NULL;
}

/* Once the empty part exists, other sources count it. */
static bool reserve(const struct yk_content_store *store, const struct yk_content_item *upload)
{
    json_int_t space = yk_upload_space().free;

    if (upload->bytes > space) {
        return yk_box_fail(store->reply, YK_BOX_FULL, NULL,
                           "the file needs %s, but the box has only %s free; remove some "
                           "files or unfinished uploads",
                           size_text(upload->bytes, UP).text, size_text(space, DOWN).text);
    }

    int fd = open(YK_CONTENT_PATH(store, upload, PARTIAL), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC,
                  0640);

    return yk_content_check(store, fd >= 0 && close(fd) == 0 ? 0 : errno);
}

static bool create(struct yk_content_store *store, const char *name, json_int_t bytes,
                   const char *stamp)
{
    struct yk_content_item *upload = &store->uploads.items[store->uploads.count++];
    uint8_t id[YK_CONTENT_ID_LENGTH / 2];
    struct yk_refusal why;

    if (!yk_random(id, sizeof id, &why)) {
        return yk_box_fail(store->reply, YK_BOX_FAILED, NULL, "%s", why.text);
    }
    *upload = (struct yk_content_item){.bytes = bytes};
    yk_hex(upload->id, id, sizeof id);
    snprintf(upload->name, sizeof upload->name, "%s", name);
    snprintf(upload->stamp, sizeof upload->stamp, "%s", stamp);
    pthread_mutex_lock(&reserving);

    bool is_reserved = reserve(store, upload);

    pthread_mutex_unlock(&reserving);
    return is_reserved && yk_content_save(store, &store->uploads);
}

bool yk_upload_begin(struct yk_content_store *store, const char *name, json_int_t bytes,
                     const char *stamp)
{
    const struct yk_content_item *upload = store->uploads.items,
                                 *end = upload + store->uploads.count;

    while (upload < end && (upload->bytes != bytes || strcmp(upload->name, name) != 0 ||
                            strcmp(upload->stamp, stamp) != 0)) {
        upload++;
    }
    if (upload == end && store->is_for_update && store->uploads.count > 0) {
        upload = end = store->uploads.items;
        unlink(YK_CONTENT_PATH(store, upload, PARTIAL));
        store->uploads.count = 0;
    }
    if (upload == end &&
        (!check_limits(store, name, bytes) || !create(store, name, bytes, stamp))) {
        return false;
    }
    store->reply->result =
        json_pack("{s:s, s:I}", "id", upload->id, "offset", yk_upload_offset(upload));
    return true;
}

/* ---- publishing */

/* The part stays until the playlist names the file. Writing the thumbnail syncs the folder. */
static bool publish(struct yk_content_store *store, struct yk_content_item *file,
                    const struct yk_box_probe *probe)
{
    struct yk_content_item *upload = yk_content_find(&store->uploads, file->id);
    struct yk_content_item *place = find_place(store, file->name);
    const char *path = YK_CONTENT_PATH(store, file, PUBLISHED);

    if (upload == NULL || place == NULL) {
        return upload == NULL && yk_content_fail_unknown(store);
    }

    bool is_new = place == store->files.items + store->files.count;

    place = is_new ? yk_lost_make_place(store, file->name) : place;

    bool was_lost = is_new && place->name[0] != '\0';

    snprintf(file->kind, sizeof file->kind, "%s", probe->is_image ? "image" : "video");
    file->width = probe->width;
    file->height = probe->height;
    file->duration_ms = probe->duration_ms;
    file->pages = probe->pages;
    file->seconds = probe->is_image ? place->seconds : 0;
    file->hours = place->hours;
    file->until = place->until;
    if (!was_lost &&
        yk_content_phase(store, place) == YK_HOURS_ENDED) { /* or it would never play */
        file->until = file->hours.end_day = 0;
    }
    *place = *file;
    yk_content_drop(&store->uploads, upload);
    return yk_content_check(store, link(YK_CONTENT_PATH(store, file, PARTIAL), path) == 0 ||
                                           errno == EEXIST
                                       ? 0
                                       : errno) &&
           yk_content_check(store, yk_atomic_write(YK_CONTENT_PATH(store, file, THUMBNAIL),
                                                   probe->jpeg, probe->jpeg_size, YK_ATOMIC_REPLACE,
                                                   &(const char *){0})) &&
           yk_content_save(store, &store->files) &&
           (!was_lost || yk_content_save(store, &store->lost));
}

/* If the check itself fails, the upload stays, so that it need not be sent again. */
static bool finish(struct yk_content_store *store, struct yk_content_item *file)
{
    const char *part = YK_CONTENT_PATH(store, file, PARTIAL);
    struct yk_box_probe probe;

    yk_content_unlock(store);
    pthread_mutex_lock(&probing);

    bool plays = yk_probe_file(&probe, part, file->name);

    pthread_mutex_unlock(&probing);
    if (!yk_content_lock(store)) {
        return false;
    }
    if (plays) {
        return publish(store, file, &probe);
    }
    if (probe.fault.code == YK_FAULT_PROCESS_FAILED) {
        return yk_box_fail(store->reply, YK_BOX_FAILED, NULL, "%s", probe.fault.detail);
    }
    unlink(part);
    snprintf(store->reply->name, sizeof store->reply->name, "%s", file->name);
    return yk_box_fail(store->reply, YK_BOX_UNPLAYABLE, NULL, "%s", probe.fault.detail);
}

/* ---- pieces */

/* After a failed sync, nothing since the last one can be trusted. */
static bool sync_part(const struct yk_content_store *store, const struct yk_content_item *upload,
                      int fd)
{
    int error = fdatasync(fd) == 0 ? 0 : errno;

    if (error != 0 && ftruncate(fd, upload->synced) != 0) {
        unlink(YK_CONTENT_PATH(store, upload, PARTIAL));
    }
    return yk_content_check(store, error);
}

static bool append(struct yk_content_store *store, struct yk_content_item *upload, int fd,
                   struct yk_box_payload piece)
{
    json_int_t offset = yk_upload_offset(upload), end = offset + (json_int_t)piece.size;

    if (flock(fd, LOCK_EX | LOCK_NB) != 0) {
        return yk_box_fail(store->reply, YK_BOX_BUSY, NULL,
                           "the box is still checking this file; try again");
    }
    if (!yk_content_check(store,
                          upload->size == offset || ftruncate(fd, offset) == 0 ? 0 : errno) ||
        !yk_content_check(store, measure(0).free < end - offset
                                     ? ENOSPC
                                     : yk_file_write_all(fd, piece.bytes, piece.size))) {
        return false;
    }
    if (end == upload->bytes) {
        return sync_part(store, upload, fd);
    }
    if (is_trusted(upload) && end - upload->synced < SYNC_BYTES) {
        sync_file_range(fd, offset, 0, SYNC_FILE_RANGE_WRITE); /* shortens the next sync */
        return true;
    }
    if (!sync_part(store, upload, fd)) {
        return false;
    }
    posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED); /* leaves the cache to what is playing */
    upload->synced = end;
    upload->writer = this_run;
    return yk_content_save(store, &store->uploads);
}

static bool reply_with_progress(const struct yk_content_store *store,
                                const struct yk_content_item *file, json_int_t offset)
{
    store->reply->result = json_pack("{s:I, s:b, s:s}", "offset", offset, "done",
                                     offset == file->bytes, "name", file->name);
    return true;
}

bool yk_upload_put(struct yk_content_store *store, const char *id, json_int_t offset,
                   struct yk_box_payload piece)
{
    const struct yk_content_item *published = yk_content_find(&store->files, id);
    struct yk_content_item *upload = yk_content_find(&store->uploads, id);

    if (upload == NULL) {
        return published != NULL ? reply_with_progress(store, published, published->bytes)
                                 : yk_content_fail_unknown(store);
    }
    if (offset != yk_upload_offset(upload)) {
        return yk_box_fail(
            store->reply, YK_BOX_CONFLICT, "offset",
            "offset: the box has %lld bytes of this file, not %lld; continue from there",
            yk_upload_offset(upload), offset);
    }

    json_int_t end = offset + (json_int_t)piece.size;
    struct yk_content_item file = {.bytes = upload->bytes};

    if (end > file.bytes) {
        return yk_box_fail(
            store->reply, YK_BOX_TOO_LARGE, NULL,
            "this piece ends at byte %lld of a file of %lld bytes; upload the file again", end,
            file.bytes);
    }
    memcpy(file.id, upload->id, sizeof file.id);
    memcpy(file.name, upload->name, sizeof file.name);

    int fd = open(YK_CONTENT_PATH(store, upload, PARTIAL), O_WRONLY | O_APPEND | O_CLOEXEC);

    if (fd < 0) {
        return yk_content_check(store, errno);
    }

    bool good = append(store, upload, fd, piece) &&
                (end < file.bytes || store->is_for_update || finish(store, &file));

    close(fd);
    return good && reply_with_progress(store, &file, end);
}

#include "box/content/opening.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define ABANDONED_S 86400

/* An upload ends when it is published, deleted or abandoned. The saved list catches up later. */
static bool drop_ended_uploads(struct yk_content_store *store)
{
    for (size_t i = store->uploads.count; i-- > 0;) {
        struct yk_content_item *upload = &store->uploads.items[i];
        struct stat facts;
        bool is_gone = stat(YK_CONTENT_PATH(store, upload, PARTIAL), &facts) != 0;

        if (is_gone && errno != ENOENT) {
            return yk_content_check(store, errno);
        }
        if (is_gone || yk_content_find(&store->files, upload->id) != NULL ||
            time(NULL) - facts.st_mtime > ABANDONED_S) {
            unlink(YK_CONTENT_PATH(store, upload, PARTIAL));
            yk_content_drop(&store->uploads, upload);
        } else {
            upload->size = facts.st_size;
        }
    }
    return true;
}

static int is_published_name(const struct dirent *entry)
{
    return yk_content_is_id(entry->d_name);
}

/* Only a decoder could find the file's kind and size. As an image, it accepts a duration. */
static bool recover_file(struct yk_content_store *store, const char *id)
{
    struct yk_content_item file = {.kind = "image"};
    struct stat facts;

    if (fstatat(store->fd, id, &facts, 0) != 0) {
        return yk_content_check(store, errno);
    }
    if (store->files.count == YK_CONTENT_FILES_MAX) {
        return yk_content_fail_damaged(store);
    }
    memcpy(file.id, id, sizeof file.id);
    memcpy(file.name, id, sizeof file.id);
    file.bytes = facts.st_size;
    store->files.items[store->files.count++] = file;
    return true;
}

/* Lists the finished uploads of a folder without a playlist, in the order in which they play. The
 * next playlist would otherwise delete them. */
static bool recover_files(struct yk_content_store *store)
{
    struct dirent **entries = NULL;
    int count = scandir(store->folder, &entries, is_published_name, alphasort);
    bool good = count >= 0 || yk_content_check(store, errno);

    for (int i = 0; i < count; i++) {
        good = good && (yk_content_find(&store->uploads, entries[i]->d_name) != NULL ||
                        recover_file(store, entries[i]->d_name));
        free(entries[i]);
    }
    free(entries);
    return good;
}

bool yk_content_lock(struct yk_content_store *store)
{
    int error = TEMP_FAILURE_RETRY(flock(store->fd, LOCK_EX)) == 0 ? 0 : errno;

    return yk_content_check(store, error) &&
           yk_content_load(store, &store->files, ".playlist.json") &&
           yk_content_load(store, &store->uploads, ".uploads.json") &&
           yk_content_load(store, &store->lost, ".lost.json") && drop_ended_uploads(store) &&
           (!store->files.is_missing || recover_files(store));
}

void yk_content_unlock(struct yk_content_store *store)
{
    flock(store->fd, LOCK_UN);
}

struct yk_content_store *yk_content_open(const char *node, struct yk_box_reply *reply)
{
    struct yk_content_store *store = calloc(1, sizeof *store);
    bool is_name = node[0] != '\0' && node[0] != '.' && strchr(node, '/') == NULL;

    if (store == NULL) {
        yk_box_fail(reply, YK_BOX_BUSY, NULL, "the box is out of memory; try again");
        return NULL;
    }
    snprintf(store->folder, sizeof store->folder, YK_CONTENT_FOLDER "/%s", node);
    store->reply = reply;
    store->is_for_update = strcmp(node, YK_BOX_UPDATE_NODE) == 0;
    store->fd = is_name ? open(store->folder, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC) : -1;
    if (store->fd < 0 && store->is_for_update && errno == ENOENT) {
        yk_box_fail(reply, YK_BOX_FAILED, NULL, YK_CONTENT_USE_APT);
    } else if (store->fd < 0 && (!is_name || errno == ENOENT)) {
        yk_box_fail(reply, YK_BOX_UNKNOWN, "node",
                    "%s: not a source of images and videos on this box; choose another source",
                    node);
    } else if (yk_content_check(store, store->fd < 0 ? errno : 0) && yk_content_lock(store)) {
        return store;
    }
    yk_content_close(store);
    return NULL;
}

void yk_content_close(struct yk_content_store *store)
{
    if (store->fd >= 0) {
        close(store->fd);
    }
    free(store);
}

#include "box/content/store.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <glob.h>
#include <string.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/file.h"
#include "base/zone_json.h"
#include "box/link/members.h"

#define FORMAT 1
#define ABANDONED_S 86400

static bool starts_with_id(const char *text)
{
    return strspn(text, "0123456789abcdef") == YK_CONTENT_ID_LENGTH;
}

#define TEXT(...) YK_BOX_MEMBER(struct yk_content_item, __VA_ARGS__)
static const struct yk_box_member texts[] = {
    TEXT("file", id, starts_with_id, 1),
    TEXT("name", name, NULL, 1),
    TEXT("kind", kind, NULL, 0),
    TEXT("stamp", stamp, NULL, 0),
    {0},
};

#define NUMBER(field) YK_BOX_MEMBER(struct yk_content_item, #field, field, NULL, 0)
static const struct yk_box_member numbers[] = {
    NUMBER(bytes),
    NUMBER(width),
    NUMBER(height),
    NUMBER(duration_ms),
    NUMBER(pages),
    NUMBER(seconds),
    NUMBER(until),
    NUMBER(synced),
    NUMBER(writer),
    NUMBER(is_settled),
    {0},
};

static json_int_t *number_of(struct yk_content_item *item, const struct yk_box_member *number)
{
    return (void *)((char *)item + number->offset);
}

bool yk_content_check(const struct yk_content_store *store, int error)
{
    if (error == ENOSPC || error == EDQUOT) {
        return yk_box_fail(store->reply, YK_BOX_FULL, NULL,
                           "the box's disk is full; remove some files and try again");
    }
    return error == 0 ||
           yk_box_fail(store->reply, YK_BOX_FAILED, NULL,
                       "the box cannot use its disk: %s; restart the box and try again",
                       strerror(error));
}

bool yk_content_fail_unknown(const struct yk_content_store *store)
{
    return yk_box_fail(store->reply, YK_BOX_UNKNOWN, "file",
                       store->is_for_update
                           ? "someone else is updating this box; wait until that has finished"
                           : "this file was removed or replaced; check the list and try again");
}

struct yk_content_item *yk_content_find(struct yk_content_list *list, const char *id)
{
    for (size_t i = 0; i < list->count; i++) {
        if (strncmp(list->items[i].id, id, YK_CONTENT_ID_LENGTH) == 0) {
            return &list->items[i];
        }
    }
    return NULL;
}

void yk_content_drop(struct yk_content_list *list, struct yk_content_item *item)
{
    assert(item >= list->items && item < list->items + list->count);
    list->count--;
    memmove(item, item + 1, (size_t)(list->items + list->count - item) * sizeof *item);
}

enum yk_hours_phase yk_content_phase(const struct yk_content_store *store,
                                     const struct yk_content_item *file)
{
    return yk_hours_phase(file->hours, file->until, &store->files.zone, time(NULL));
}

/* ---- names on disk: ID, .ID.jpg and .ID-BYTES.part */

const char *yk_content_path(char out[YK_CONTENT_PATH_SIZE], const struct yk_content_store *store,
                            const struct yk_content_item *item, enum yk_content_form form)
{
    if (form == YK_CONTENT_PARTIAL) {
        snprintf(out, YK_CONTENT_PATH_SIZE, "%s/.%s-%lld.part", store->folder, item->id,
                 item->bytes);
    } else {
        snprintf(out, YK_CONTENT_PATH_SIZE, form == YK_CONTENT_THUMBNAIL ? "%s/.%s.jpg" : "%s/%s",
                 store->folder, item->id);
    }
    return out;
}

json_int_t yk_content_pending_bytes(void)
{
    json_int_t pending = 0;
    glob_t parts = {0};
    struct stat facts;

    glob(YK_CONTENT_FOLDER "/*/.*-*.part", GLOB_NOSORT, NULL, &parts);
    for (size_t i = 0; i < parts.gl_pathc; i++) {
        if (lstat(parts.gl_pathv[i], &facts) == 0 && S_ISREG(facts.st_mode)) {
            pending += strtoll(strrchr(parts.gl_pathv[i], '-') + 1, NULL, 10) - facts.st_size;
        }
    }
    globfree(&parts);
    return pending;
}

static bool is_id(const char *name)
{
    return starts_with_id(name) && name[YK_CONTENT_ID_LENGTH] == '\0';
}

static bool is_orphan(struct yk_content_store *store, const char *name)
{
    const char *id = name + (name[0] == '.');

    if (fnmatch("..*.j*.tmp", name, 0) == 0) {
        return true; /* from yk_atomic_write, for a list or thumbnail */
    }
    return (id != name ? starts_with_id(id) : is_id(name)) &&
           yk_content_find(id[YK_CONTENT_ID_LENGTH] == '-' ? &store->uploads : &store->files, id) ==
               NULL;
}

static void sweep(struct yk_content_store *store, const void *unused)
{
    DIR *folder = opendir(store->folder);

    (void)unused;
    if (folder != NULL) {
        for (const struct dirent *entry = NULL; (entry = readdir(folder)) != NULL;) {
            if (is_orphan(store, entry->d_name)) {
                unlinkat(store->fd, entry->d_name, 0);
            }
        }
        closedir(folder);
    }
}

/* ---- the lists */

bool yk_content_list_read(struct yk_content_list *list, const json_t *document)
{
    const json_t *rows = json_object_get(document, "files");
    bool good = json_integer_value(json_object_get(document, "v")) == FORMAT &&
                json_is_array(rows) && json_array_size(rows) <= YK_CONTENT_FILES_MAX &&
                yk_zone_read(&list->zone, document);

    list->revision = json_integer_value(json_object_get(document, "revision"));
    for (; good && list->count < json_array_size(rows); list->count++) {
        struct yk_content_item *item = memset(&list->items[list->count], 0, sizeof *item);
        const json_t *row = json_array_get(rows, list->count);

        good = yk_box_members_read(item, texts, row, 1, "", &(struct yk_refusal){0}) &&
               yk_hours_read(&item->hours, row, &(struct yk_refusal){0}) == NULL;
        for (const struct yk_box_member *number = numbers; number->name != NULL; number++) {
            *number_of(item, number) = json_integer_value(json_object_get(row, number->name));
        }
    }
    return good;
}

static bool fail_damaged(const struct yk_content_store *store)
{
    return yk_box_fail(store->reply, YK_BOX_FAILED, NULL,
                       "this source's list of files is damaged or from a newer release; "
                       "restart the box, and update it. If this persists, upload the files "
                       "to a new source before you remove this one, which deletes them");
}

static bool load(struct yk_content_store *store, struct yk_content_list *list, const char *name)
{
    char path[YK_CONTENT_PATH_SIZE];

    snprintf(path, sizeof path, "%s/%s", store->folder, name);

    FILE *file = fopen(path, "re");

    list->file_name = name;
    list->count = 0;
    list->is_missing = file == NULL;
    if (file == NULL) {
        return errno == ENOENT || yk_content_check(store, errno);
    }

    json_t *document = json_loadf(file, 0, NULL);
    int error = ferror(file) ? EIO : 0;
    bool good = yk_content_list_read(list, document);

    fclose(file);
    json_decref(document);
    if (!good) {
        list->count = 0; /* uploads and lost files can be sent again */
    }
    return yk_content_check(store, error) && (good || list != &store->files || fail_damaged(store));
}

json_t *yk_content_list_write(struct yk_content_list *list)
{
    json_t *rows = json_array();
    json_t *document =
        json_pack("{s:i, s:I, s:o}", "v", FORMAT, "revision", list->revision, "files", rows);

    for (struct yk_content_item *item = list->items; item < list->items + list->count; item++) {
        json_t *row = json_object();

        yk_box_members_write(row, texts, item);
        yk_hours_write(row, &item->hours, NULL);
        for (const struct yk_box_member *number = numbers; number->name != NULL; number++) {
            if (*number_of(item, number) != 0) {
                json_object_set_new(row, number->name, json_integer(*number_of(item, number)));
            }
        }
        json_array_append_new(rows, row);
    }
    yk_zone_write(document, &list->zone);
    return document;
}

/* Without a zone, `until` stays as the control server has given it. */
static bool write_list(struct yk_content_store *store, struct yk_content_list *list)
{
    char path[YK_CONTENT_PATH_SIZE];

    snprintf(path, sizeof path, "%s/%s", store->folder, list->file_name);
    for (size_t i = 0; i < list->count && list->zone.count > 0; i++) {
        list->items[i].until = yk_hours_until(&list->items[i].hours, &list->zone);
    }

    json_t *document = yk_content_list_write(list);
    char *text = json_dumps(document, JSON_COMPACT);
    /* Both modes let the encoder read the list. The folder's mode keeps others out. */
    enum yk_atomic_mode mode = yk_file_is_there(path) ? YK_ATOMIC_EDIT : YK_ATOMIC_CREATE_PUBLIC;
    int error =
        text != NULL ? yk_atomic_write(path, text, strlen(text), mode, &(const char *){0}) : ENOMEM;

    free(text);
    json_decref(document);
    if (error == 0) {
        sweep(store, NULL);
    }
    return yk_content_check(store, error);
}

bool yk_content_save(struct yk_content_store *store, struct yk_content_list *list)
{
    list->revision++;
    return write_list(store, list);
}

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
    return is_id(entry->d_name);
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
        return fail_damaged(store);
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

    return yk_content_check(store, error) && load(store, &store->files, ".playlist.json") &&
           load(store, &store->uploads, ".uploads.json") &&
           load(store, &store->lost, ".lost.json") && drop_ended_uploads(store) &&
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

/* ---- all sources */

/* Passes over a folder that cannot be opened. `reply` gets the errors of `visit`. */
static void visit_all(void (*visit)(struct yk_content_store *store, const void *context),
                      const void *context, struct yk_box_reply *reply)
{
    glob_t folders = {0};

    glob(YK_CONTENT_FOLDER "/*", GLOB_NOSORT, NULL, &folders);
    for (size_t i = 0; i < folders.gl_pathc; i++) {
        struct yk_box_reply ignored;
        struct yk_content_store *store =
            yk_content_open(yk_file_base(folders.gl_pathv[i]), &ignored);

        if (store != NULL) {
            store->reply = reply;
            visit(store, context);
            yk_content_close(store);
        }
    }
    globfree(&folders);
}

void yk_content_sweep_all(void)
{
    visit_all(sweep, NULL, NULL);
}

static void set_zone(struct yk_content_store *store, const void *zone)
{
    json_t *before = yk_content_list_write(&store->files), *after = NULL;

    store->files.zone = *(const struct yk_zone *)zone;
    after = yk_content_list_write(&store->files);
    if (store->files.count > 0 && !json_equal(before, after)) {
        write_list(store, &store->files);
    }
    json_decref(before);
    json_decref(after);
}

void yk_content_set_zone(const struct yk_zone *zone, struct yk_box_reply *reply)
{
    visit_all(set_zone, zone, reply);
}

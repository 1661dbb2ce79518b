#include "box/content/store.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/file.h"
#include "base/zone_json.h"
#include "box/link/members.h"

#define FORMAT 1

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

bool yk_content_is_id(const char *name)
{
    return starts_with_id(name) && name[YK_CONTENT_ID_LENGTH] == '\0';
}

static bool is_orphan(struct yk_content_store *store, const char *name)
{
    const char *id = name + (name[0] == '.');

    if (fnmatch("..*.j*.tmp", name, 0) == 0) {
        return true; /* from yk_atomic_write, for a list or thumbnail */
    }
    return (id != name ? starts_with_id(id) : yk_content_is_id(name)) &&
           yk_content_find(id[YK_CONTENT_ID_LENGTH] == '-' ? &store->uploads : &store->files, id) ==
               NULL;
}

void yk_content_sweep(struct yk_content_store *store)
{
    DIR *folder = opendir(store->folder);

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

bool yk_content_fail_damaged(const struct yk_content_store *store)
{
    return yk_box_fail(store->reply, YK_BOX_FAILED, NULL,
                       "this source's list of files is damaged or from a newer release; "
                       "restart the box, and update it. If this persists, delete "
                       "%s/.playlist.json on the box, which keeps the files; the control server "
                       "restores the names and times that it has saved. Or upload them to a new "
                       "source before you remove this one, which deletes them",
                       store->folder);
}

bool yk_content_load(struct yk_content_store *store, struct yk_content_list *list, const char *name)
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
    return yk_content_check(store, error) &&
           (good || list != &store->files || yk_content_fail_damaged(store));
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
bool yk_content_write(struct yk_content_store *store, struct yk_content_list *list)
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
        yk_content_sweep(store);
    }
    return yk_content_check(store, error);
}

bool yk_content_save(struct yk_content_store *store, struct yk_content_list *list)
{
    list->revision++;
    return yk_content_write(store, list);
}

#include "box/content/lost.h"

#include <assert.h>
#include <string.h>

#include "box/content/opening.h"

static struct yk_content_item *find_name(struct yk_content_list *list, const char *name)
{
    for (size_t i = 0; i < list->count; i++) {
        if (strcmp(list->items[i].name, name) == 0) {
            return &list->items[i];
        }
    }
    return NULL;
}

bool yk_lost_is_missing(struct yk_content_store *store, const struct yk_content_item *lost)
{
    return lost != NULL && !lost->is_settled && find_name(&store->files, lost->name) == NULL;
}

struct yk_content_item *yk_lost_make_place(struct yk_content_store *store, const char *name)
{
    struct yk_content_item *lost = find_name(&store->lost, name);
    struct yk_content_item *place = store->files.items, *end = place + store->files.count;
    bool is_missing = yk_lost_is_missing(store, lost);

    assert(store->files.count < YK_CONTENT_FILES_MAX);
    for (; place < end; place++) {
        const struct yk_content_item *other = find_name(&store->lost, place->name);

        if (is_missing && other != NULL && other > lost) {
            break;
        }
    }
    memmove(place + 1, place, (size_t)(end - place) * sizeof *place);
    store->files.count++;
    *place = is_missing ? *lost : (struct yk_content_item){0};
    if (is_missing) {
        lost->is_settled = true;
    }
    return place;
}

/* Files that are still missing are included, for a second replacement. */
void yk_lost_export(struct yk_box_reply *reply)
{
    const json_t *nodes = json_object_get(reply->result, "nodes");

    for (size_t i = 0; i < json_array_size(nodes); i++) {
        json_t *node = json_array_get(nodes, i);
        struct yk_box_reply ignored; /* other types have no folder */
        struct yk_content_store *store =
            yk_content_open(json_string_value(json_object_get(node, "id")), &ignored);

        if (store == NULL) {
            continue;
        }

        size_t present = store->files.count;

        for (size_t k = 0; k < store->lost.count && store->files.count < YK_CONTENT_FILES_MAX;
             k++) {
            if (yk_lost_is_missing(store, &store->lost.items[k])) {
                yk_lost_make_place(store, store->lost.items[k].name);
            }
        }
        if (store->files.count > present) {
            json_object_set(node, "has_lost_files", json_true());
        }
        json_object_set_new(node, "playlist", yk_content_list_write(&store->files));
        yk_content_close(store);
    }
}

static bool has_valid_times(const struct yk_content_list *list)
{
    const struct yk_content_item *at = list->items, *end = at + list->count;

    while (at < end && at->seconds >= 0 && at->seconds <= YK_CONTENT_SECONDS_MAX &&
           at->until >= 0 && at->until <= YK_CONTENT_UNTIL_MAX) {
        at++;
    }
    return at == end;
}

/* A source that has a list is from a moved disk, or the request is a repetition. */
void yk_lost_expect(const json_t *arguments, struct yk_box_reply *reply)
{
    const json_t *playlist = json_object_get(json_object_get(arguments, "export"), "playlist");
    struct yk_content_store *store =
        playlist != NULL && reply->error[0] == '\0'
            ? yk_content_open(json_string_value(json_object_get(arguments, "id")), reply)
            : NULL;

    if (store == NULL) {
        return;
    }
    if (store->files.count + store->lost.count == 0 &&
        yk_content_list_read(&store->lost, playlist) && has_valid_times(&store->lost)) {
        yk_content_save(store, &store->lost);
    }
    yk_content_close(store);
}

bool yk_lost_mend(struct yk_content_store *store, const json_t *playlist)
{
    struct yk_content_list saved = {}, *files = &store->files;
    struct yk_content_item *place = files->items;

    if (!yk_content_list_read(&saved, playlist) || !has_valid_times(&saved)) {
        return yk_box_fail(store->reply, YK_BOX_INVALID, "files", "files: not a valid playlist");
    }
    for (const struct yk_content_item *at = saved.items; at < saved.items + saved.count; at++) {
        struct yk_content_item *file = yk_content_find(files, at->id);

        if (file != nullptr && file >= place && file->width == 0 && file->pages == 0) {
            memmove(place + 1, place, (size_t)(file - place) * sizeof *place);
            *place++ = *at;
        }
    }
    if (files->zone.count == 0) {
        files->zone = saved.zone;
    }
    return yk_content_save(store, files);
}

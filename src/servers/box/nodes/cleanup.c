#include "box/nodes/cleanup.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/atomic.h"
#include "base/file.h"
#include "box/nodes/command.h"
#include "box/nodes/media.h"
#include "box/nodes/node.h"
#include "box/site.h"
#include "box/state.h"
#include "config/folder.h"
#include "config/site_file.h"
#include "service/log.h"

#define NOTE_FILE YK_BOX_STATE_FOLDER "/unfinished.json"

static const char *const members[] = {"node", "node_and_media", "appliances"};

bool yk_box_cleanup_note(enum yk_box_cleanup what, json_t *ids, struct yk_box_reply *reply)
{
    json_t *note = json_pack("{s:o}", members[what], ids);
    char *text = json_dumps(note, 0);
    struct yk_refusal why;
    bool good = text != NULL ? yk_box_write_file(NOTE_FILE, text, &why)
                             : yk_refuse(&why, YK_EXIT_INTERNAL, "out of memory");

    free(text);
    json_decref(note);
    return good || yk_box_explain(reply, &why, YK_BOX_REMEDY);
}

/* The changes must reach the disk before the note goes, and its removal before the reply. */
void yk_box_cleanup_cancel(void)
{
    yk_box_sync();
    if (unlink(NOTE_FILE) == 0) {
        yk_box_sync();
    }
}

static void delete_files(const char *folder, const char *id)
{
    char pattern[YK_PATH_MAX];
    glob_t found = {0};

    snprintf(pattern, sizeof pattern, "%s/{.,}%s.json*", folder, id);
    yk_file_glob_guarded(pattern, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        yk_file_remove_guarded(found.gl_pathv[i]);
    }
    globfree(&found);
}

/* `yoke remove` would start their agent after each one, and wait for it. At boot, that agent waits
 * for this process. */
static bool remove_appliances(const json_t *ids, struct yk_refusal *why)
{
    if (json_array_size(ids) == 0) {
        return true;
    }
    if (!YK_BOX_RUN(why, "systemctl", "stop", YK_APPLIANCE_UNIT)) {
        return false;
    }
    for (size_t i = 0; i < json_array_size(ids); i++) {
        delete_files(YK_STATE_DIRECTORY, json_string_value(json_array_get(ids, i)));
        delete_files(YK_APPLIANCE_FOLDER, json_string_value(json_array_get(ids, i)));
    }
    return rmdir(YK_APPLIANCE_FOLDER) == 0 ||
           YK_BOX_RUN(why, "systemctl", "start", "--no-block", YK_APPLIANCE_UNIT);
}

static bool remove_noted(json_t *note, struct yk_refusal *why)
{
    const char *id = NULL;

    if (json_unpack(note, "{s:[s]}", members[YK_BOX_CLEANUP_NODE], &id) == 0) {
        rmdir(YK_BOX_MEDIA_PATH(id)); /* a folder that was being restored is not empty */
        return yk_box_remove_node(id, why);
    }
    if (json_unpack(note, "{s:[s]}", members[YK_BOX_CLEANUP_NODE_AND_MEDIA], &id) == 0) {
        return yk_box_remove_node(id, why) && yk_box_media_delete(id, why);
    }
    return remove_appliances(json_object_get(note, members[YK_BOX_CLEANUP_APPLIANCES]), why);
}

/* What cannot be removed stays listed, so that it blocks no other request. */
void yk_box_cleanup_run(void)
{
    json_t *note = json_load_file(NOTE_FILE, 0, NULL);
    struct yk_refusal why;

    if (note != NULL) {
        if (!remove_noted(note, &why)) {
            yk_log(YK_LOG_WARNING, "cannot clean up after an unfinished request: %s", why.text);
        }
        yk_box_cleanup_cancel();
        json_decref(note);
    }
}

void yk_box_cleanup_kept(const char *id)
{
    delete_files(YK_BOX_KEPT_FOLDER, id);
}

static bool keep_stream(const char *id, struct yk_refusal *why)
{
    char path[YK_PATH_MAX];
    json_t *document = NULL;

    snprintf(path, sizeof path, YK_SITE_FOLDER "/%s.json", id);
    yk_box_site_read(path, &document, &(struct stat){0}, why);
    snprintf(path, sizeof path, YK_BOX_KEPT_FOLDER "/%s.json", id);
    (void)mkdir(YK_BOX_KEPT_FOLDER, 0700);

    char *text = json_dumps(document, 0);
    int error = text != NULL ? yk_atomic_write(path, text, strlen(text), YK_ATOMIC_REPLACE,
                                               &(const char *){0})
                             : ENOMEM;

    free(text);
    json_decref(document);
    yk_box_sync();
    return error == 0 || yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                                   "%s: cannot write: %s; restart the box", path, strerror(error));
}

bool yk_box_cleanup_copy(const char *original, struct yk_refusal *why)
{
    json_t *nodes = yk_box_node_list(), *appliances = json_array();
    bool good = true;

    for (size_t i = 0; i < json_array_size(nodes); i++) {
        const char *id = yk_box_text_of(json_array_get(nodes, i), "id");
        const char *type = yk_box_text_of(json_array_get(nodes, i), "type");

        if (strncmp(id, original, strlen(original)) != 0) {
            continue;
        }
        if (yk_box_has_node(id)) {
            good = ((strcmp(type, "stream") != 0 && strcmp(type, "page") != 0) ||
                    keep_stream(id, why)) &&
                   yk_box_remove_copied_node(id, why) && good;
        } else if (strcmp(type, "kept") != 0) {
            json_array_append_new(appliances, json_string(id));
        }
    }
    good = remove_appliances(appliances, why) && good;
    json_decref(appliances);
    json_decref(nodes);
    unlink(NOTE_FILE);
    return good;
}

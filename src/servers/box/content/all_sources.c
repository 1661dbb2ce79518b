#include "box/content/all_sources.h"

#include <glob.h>
#include <string.h>

#include "base/file.h"
#include "box/content/opening.h"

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

static void sweep(struct yk_content_store *store, const void *unused)
{
    (void)unused;
    yk_content_sweep(store);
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
        yk_content_write(store, &store->files);
    }
    json_decref(before);
    json_decref(after);
}

void yk_content_set_zone(const struct yk_zone *zone, struct yk_box_reply *reply)
{
    visit_all(set_zone, zone, reply);
}

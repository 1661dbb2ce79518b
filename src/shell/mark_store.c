#include "shell/mark_store.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/atomic.h"
#include "base/owner.h"
#include "base/saver.h"
#include "display/mark.h"
#include "shell/agent_internal.h"

#define RUN_PATH YK_STATUS_DIRECTORY "/%s.display"
#define SUFFIX ".display" /* appended to the path of the state file */

struct yk_mark_store {
    uv_loop_t *loop;
    const struct yk_log_source *log;
    char run_path[sizeof RUN_PATH + YK_ID_MAX];
    struct yk_saver saver;
    struct yk_power_mark newest;  /* as below /run */
    struct yk_power_mark durable; /* as last given to the saver */
    bool has_run_file, has_failed, is_closed;
};

static void save_durably(struct yk_mark_store *store)
{
    struct yk_power_mark mark = store->newest;

    mark.booted_at = 0; /* means nothing in another boot */
    if (!store->saver.busy && !yk_power_mark_equal(&store->durable, &mark)) {
        store->durable = mark;
        yk_saver_save(&store->saver, store->loop, yk_power_mark_encode(&mark));
    }
}

static void free_if_finished(struct yk_mark_store *store)
{
    if (store->is_closed && !store->saver.busy) {
        free(store);
    }
}

static void on_saved(void *owner, const char *cause)
{
    struct yk_mark_store *store = owner;

    if (cause[0] != '\0' && !store->has_failed) {
        yk_log_from(store->log, YK_LOG_WARNING,
                    "display: %s: %s; until its directory is writable and has free space, a boot "
                    "may restore an outdated power state",
                    store->saver.path, cause);
    }
    store->has_failed = cause[0] != '\0';
    save_durably(store);
    free_if_finished(store);
}

static void save_for_this_boot(const struct yk_mark_store *store)
{
    char *text = yk_power_mark_encode(&store->newest);
    const char *step;
    int error = ENOMEM;

    if (text != NULL) {
        yk_owner_begin();
        error = yk_atomic_write(store->run_path, text, strlen(text), YK_ATOMIC_REPLACE, &step);
        yk_owner_end();
    }
    free(text);
    if (error != 0) {
        yk_log_from(store->log, YK_LOG_WARNING,
                    "display: cannot write %s: %s; until that directory is writable, a restart of "
                    "the agent counts as a boot",
                    store->run_path, strerror(error));
    }
}

struct yk_mark_store *yk_mark_store_open(uv_loop_t *loop, const struct yk_config *config,
                                         const struct yk_log_source *log,
                                         struct yk_power_mark *mark, bool *has_booted,
                                         struct yk_refusal *why)
{
    struct yk_mark_store *store = yk_new(sizeof *store, why);
    char path[PATH_MAX];

    if (store == NULL) {
        return NULL;
    }
    store->loop = loop;
    store->log = log;
    snprintf(store->run_path, sizeof store->run_path, RUN_PATH, config->id.text);
    /* The configuration leaves room for a suffix, so nothing is cut. */
    snprintf(path, sizeof path, "%.*s" SUFFIX, (int)(sizeof path - sizeof SUFFIX),
             config->state_file);
    yk_saver_init(&store->saver, path, store, on_saved);
    store->saver.work.is_background = true;
    yk_owner_begin();
    yk_power_mark_load(&store->durable, path);
    store->has_run_file = yk_power_mark_load(&store->newest, store->run_path);
    yk_owner_end();
    *has_booted = !store->has_run_file;
    *mark = *has_booted ? store->durable : store->newest;
    return store;
}

void yk_mark_store_save(struct yk_mark_store *store, const struct yk_power_mark *mark)
{
    if (!store->has_run_file || !yk_power_mark_equal(&store->newest, mark)) {
        store->has_run_file = true;
        store->newest = *mark;
        save_for_this_boot(store);
    }
    save_durably(store);
}

void yk_mark_store_close(struct yk_mark_store *store)
{
    store->is_closed = true;
    free_if_finished(store);
}

#include "shell/node_set.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <unistd.h>

#include "config/config_site.h"

/* Lease, HTTP connection, display connection, and the pipes of a hook and a display command. */
#define DESCRIPTORS_PER_NODE 8
#define DESCRIPTORS_SHARED 256 /* saves, status readers, telemetry */

bool yk_node_set_open(struct yk_node_set *set, const char *folder, bool will_run,
                      struct yk_refusal *why)
{
    int error;

    *set = (struct yk_node_set){.folder = folder, .lock = -1};
    if (!will_run) {
        return true;
    }
    set->lock = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (set->lock >= 0 && flock(set->lock, LOCK_EX | LOCK_NB) == 0) {
        return true;
    }
    error = errno;
    yk_node_set_close(set);
    if (error == EWOULDBLOCK) {
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "%s: another agent is already running this folder; stop it first (see "
                         "\"systemctl status " YK_APPLIANCE_UNIT "\")",
                         folder);
    }
    return yk_refuse(why, yk_file_exit(error, YK_EXIT_CONFIG), "%s: cannot be locked: %s; %s",
                     folder, strerror(error),
                     yk_file_remedy(error, "put the folder on a local file system"));
}

static void unload(struct yk_node_file *file)
{
    if (file->config != NULL) {
        yk_config_fini(file->config);
        free(file->config);
        file->config = NULL;
    }
    if (file->lease >= 0) {
        close(file->lease);
        file->lease = -1;
    }
}

static void remove_file(struct yk_node_file **link)
{
    struct yk_node_file *file = *link;

    *link = file->next;
    unload(file);
    free(file->path);
    free(file);
}

void yk_node_set_close(struct yk_node_set *set)
{
    while (set->files != NULL) {
        remove_file(&set->files);
    }
    if (set->lock >= 0) {
        close(set->lock);
        set->lock = -1;
    }
}

void yk_node_file_refuse(struct yk_node_file *file, const struct yk_refusal *why)
{
    file->is_reported = file->is_reported && strcmp(file->why.text, why->text) == 0;
    file->why = *why;
    file->phase = YK_NODE_FILE_REFUSED;
    unload(file);
}

struct yk_node_file *yk_node_file_find(struct yk_node_file *file, enum yk_node_file_phase phase)
{
    while (file != NULL && file->phase != phase) {
        file = file->next;
    }
    return file;
}

/* ---- loading */

static void load(struct yk_node_file *file)
{
    struct yk_refusal why;

    yk_config_id_of(file->path, &file->id);
    file->config = yk_new(sizeof *file->config, &why);
    if (file->config == NULL || !yk_config_load(file->config, file->path, YK_SITE_FILE, &why)) {
        yk_node_file_refuse(file, &why);
    } else if (!yk_node_check_can_share(file->config, &why)) {
        yk_config_refuse_in(file->path, &why);
        yk_node_file_refuse(file, &why);
    } else {
        file->phase = YK_NODE_FILE_LOADED;
    }
}

/* Takes `*path` unless a running node has it. False without memory. */
static bool add_file(struct yk_node_set *set, char **path)
{
    struct yk_node_file **link = &set->files;

    for (; *link != NULL; link = &(*link)->next) {
        if (strcmp((*link)->path, *path) == 0) {
            return true;
        }
    }
    *link = malloc(sizeof **link);
    if (*link == NULL) {
        return false;
    }
    **link = (struct yk_node_file){.path = *path, .lease = -1};
    *path = NULL;
    load(*link);
    return true;
}

static void forget_refused(struct yk_node_set *set)
{
    for (struct yk_node_file **link = &set->files; *link != NULL;) {
        if ((*link)->phase == YK_NODE_FILE_RUNNING) {
            link = &(*link)->next;
        } else {
            remove_file(link);
        }
    }
}

bool yk_node_set_load(struct yk_node_set *set, void (*warn)(const char *line),
                      struct yk_refusal *why)
{
    char line[YK_REFUSAL_MAX];
    struct yk_folder_list list;
    bool good = true;

    if (!yk_folder_list(&list, set->folder, why)) {
        return false;
    }
    if (list.ignored > 0) {
        snprintf(line, sizeof line, "%.500s: ignoring %zu %s not named ID.json: %s", set->folder,
                 list.ignored, list.ignored == 1 ? "file" : "files", list.ignored_names);
        warn(line);
    }
    forget_refused(set);
    for (size_t i = 0; i < list.count && good; i++) {
        good = add_file(set, &list.paths[i]) ||
               yk_refuse(why, YK_EXIT_NOT_YET, "%s: out of memory", set->folder);
    }
    yk_folder_list_free(&list);
    return good && (set->files != NULL ||
                    yk_refuse(why, YK_EXIT_CONFIG,
                              "%s: contains no node files (ID.json); add appliances with \"yoke "
                              "add --csv FILE\"",
                              set->folder));
}

bool yk_node_set_load_waiting(struct yk_node_set *set)
{
    bool has_any = false;

    for (struct yk_node_file *file = set->files; file != NULL; file = file->next) {
        if (file->phase == YK_NODE_FILE_REFUSED && file->why.exit == YK_EXIT_NOT_YET) {
            load(file);
            has_any = true;
        }
    }
    return has_any;
}

/* ---- comparing */

const struct yk_config *yk_node_set_choose_shared(struct yk_node_set *set)
{
    const struct yk_config *configs[YK_FOLDER_NODES_MAX], *chosen;
    size_t count = 0;

    for (struct yk_node_file *file = set->files; file != NULL; file = file->next) {
        if (file->phase == YK_NODE_FILE_LOADED && count < YK_FOLDER_NODES_MAX) {
            configs[count++] = file->config;
        }
    }
    if (count == 0) {
        return NULL;
    }
    chosen = yk_config_majority(configs, count);
    set->shared.network = chosen->network;
    yk_shared_config_set_keys(&set->shared, chosen);
    return chosen;
}

bool yk_node_set_check_room(const struct yk_node_set *set, size_t nodes, struct yk_refusal *why)
{
    rlim_t needed = DESCRIPTORS_SHARED + DESCRIPTORS_PER_NODE * nodes;
    struct rlimit limit;

    if (nodes > YK_FOLDER_NODES_MAX) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "a folder can hold at most %d nodes; run the others on another host",
                         YK_FOLDER_NODES_MAX);
    }
    if (set->lock < 0 || getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= needed) {
        return true;
    }
    limit.rlim_cur = needed;
    return setrlimit(RLIMIT_NOFILE, &limit) == 0 ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "the open file limit is too low for this node; raise it to %d per node plus "
                     "%d (LimitNOFILE=, ulimit -n)",
                     DESCRIPTORS_PER_NODE, DESCRIPTORS_SHARED);
}

static bool check_beside_others(const struct yk_node_set *set, struct yk_node_file *file,
                                struct yk_refusal *why)
{
    size_t count = 1;

    file->id = file->config->id;
    for (const struct yk_node_file *other = set->files; other != NULL; other = other->next) {
        if (other->phase != YK_NODE_FILE_ACCEPTED && other->phase != YK_NODE_FILE_RUNNING) {
            continue;
        }
        if (!yk_node_check_distinct(file->config, other->config, other->path, why)) {
            if (yk_id_equal(&file->id, &other->id)) {
                yk_config_id_of(file->path, &file->id);
            }
            return false;
        }
        count++;
    }
    return yk_shared_config_check(&set->shared, file->config, why) &&
           yk_node_set_check_room(set, count, why);
}

static bool acquire_state(const struct yk_node_set *set, struct yk_node_file *file,
                          struct yk_refusal *why)
{
    return set->lock < 0 ? yk_node_check_state(file->config, file->path, &file->state, why)
                         : yk_node_acquire_state(file->config, file->path, &file->state,
                                                 &file->state_age, &file->lease, why);
}

static void accept_file(const struct yk_node_set *set, struct yk_node_file *file,
                        const struct yk_auth *auth)
{
    struct yk_refusal why;

    if (!check_beside_others(set, file, &why)) {
        yk_config_refuse_in(file->path, &why);
        yk_node_file_refuse(file, &why);
    } else if (!yk_node_check_fit(file->config, auth, file->path, &why) ||
               !acquire_state(set, file, &why)) {
        yk_node_file_refuse(file, &why);
    } else {
        file->phase = YK_NODE_FILE_ACCEPTED;
    }
}

void yk_node_set_accept(struct yk_node_set *set, const struct yk_auth *auth)
{
    /* A file that is named after its node goes first, so that a copy never displaces it. */
    for (struct yk_node_file *file = set->files; file != NULL; file = file->next) {
        if (file->phase == YK_NODE_FILE_LOADED && yk_id_equal(&file->id, &file->config->id)) {
            accept_file(set, file, auth);
        }
    }
    for (struct yk_node_file *file = set->files; file != NULL; file = file->next) {
        if (file->phase == YK_NODE_FILE_LOADED) {
            accept_file(set, file, auth);
        }
    }
}

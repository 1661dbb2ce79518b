/* Starts and reloads the nodes of a folder. */
#include <assert.h>
#include <stdlib.h>

#include "shell/agent_internal.h"

#define RETRY_MS 2000
/* Table sizes behind the filter. A consumer follows three producers at most; a producer hears the
 * other producers and its own consumers, but only needs the most recent ones. */
#define TRACKED_CONSUMER YK_TRACKED_MIN
#define TRACKED_PRODUCER 96
#define REFUSALS_LOGGED 100 /* at one time */

static void warn(const char *line)
{
    yk_log(YK_LOG_WARNING, "%s", line);
}

bool yk_agent_folder_open(struct yk_agent *agent, struct yk_refusal *why)
{
    uint32_t tracked = agent->args->config->tracked;
    uint64_t seed;

    agent->sharing = yk_new(sizeof *agent->sharing + yk_filter_memory(tracked), why);
    if (agent->sharing == NULL || !yk_random(&seed, sizeof seed, why)) {
        return false;
    }
    yk_filter_init(&agent->sharing->filter, agent->sharing->filter_memory, tracked, seed);
    return true;
}

static void add_node(struct yk_agent *agent, struct yk_agent_node *node)
{
    struct yk_agent_sharing *sharing = agent->sharing;
    struct yk_agent_node *last =
        sharing->count > 0 ? sharing->nodes[sharing->count - 1].owner : agent->nodes;
    struct yk_node_view view;

    assert(sharing->count < YK_FOLDER_NODES_MAX);
    yk_node_view(node->core, &view);
    last->next = node;
    node->filtered = &sharing->nodes[sharing->count++];
    *node->filtered = (struct yk_filter_node){.owner = node,
                                              .id = node->config->id,
                                              .role = node->config->site.role,
                                              .peers = view.peers};
}

static void start_file(struct yk_agent *agent, struct yk_node_file *file)
{
    struct yk_agent_node *node;
    struct yk_refusal why;

    file->config->tracked =
        file->config->site.role == YK_ROLE_CONSUMER ? TRACKED_CONSUMER : TRACKED_PRODUCER;
    yk_legacy_warn_others(&file->config->legacy, warn);
    node = yk_agent_node_new(agent, file->config, file->path, &file->state, file->state_age, &why);
    if (node != NULL && yk_agent_node_open(node, &why)) {
        add_node(agent, node);
        file->phase = YK_NODE_FILE_RUNNING;
        yk_agent_start_node(node);
        return;
    }
    if (node != NULL) {
        yk_agent_node_close(node);
        node->next = agent->failed_nodes;
        agent->failed_nodes = node;
    }
    why.exit = YK_EXIT_INTERNAL; /* no automatic retry, because each attempt keeps memory */
    yk_node_file_refuse(file, &why);
}

/* Each file has its own reason, so these lines bypass the rate limit, up to a bound. */
static void log_refused(struct yk_node_set *set)
{
    unsigned count = 0;

    for (struct yk_node_file *file = set->files; file != NULL; file = file->next) {
        const struct yk_log_source log = {.name = file->id.text};

        if (file->phase == YK_NODE_FILE_REFUSED && !file->is_reported) {
            file->is_reported = true;
            yk_log_kind_from(&log, YK_LOG_ERROR, ++count < REFUSALS_LOGGED ? file->id.text : "",
                             "not started: %s (%s)", file->why.text,
                             file->why.exit == YK_EXIT_NOT_YET ? "retrying"
                                                               : "then reload the agent");
        }
    }
}

static void retry(uv_timer_t *timer);

static void start_accepted(struct yk_agent *agent)
{
    struct yk_node_set *set = agent->args->folder;
    size_t running = 0, count = 0;
    bool has_new = false;

    for (struct yk_node_file *file = set->files; file != NULL; file = file->next) {
        has_new = has_new || file->phase == YK_NODE_FILE_ACCEPTED;
        if (file->config == agent->args->config) { /* the first node, which the caller starts */
            file->phase = YK_NODE_FILE_RUNNING;
        } else if (file->phase == YK_NODE_FILE_ACCEPTED) {
            start_file(agent, file);
        }
        if (file->phase == YK_NODE_FILE_REFUSED && file->why.exit == YK_EXIT_NOT_YET) {
            uv_timer_start(&agent->start_again, retry, RETRY_MS, 0);
        }
        running += file->phase == YK_NODE_FILE_RUNNING;
        count++;
    }
    log_refused(set);
    if (has_new) {
        yk_agent_serve(agent);
        yk_log(YK_LOG_INFO, "running %zu of %zu nodes", running, count);
    }
}

static void retry(uv_timer_t *timer)
{
    struct yk_agent *agent = timer->data;

    if (yk_node_set_load_waiting(agent->args->folder)) {
        yk_node_set_accept(agent->args->folder, agent->args->auth);
        start_accepted(agent);
    }
}

void yk_agent_folder_start(struct yk_agent *agent)
{
    uv_timer_init(&agent->loop, &agent->start_again);
    agent->start_again.data = agent;
    start_accepted(agent);
}

/* ---- reload */

/* The running nodes whose files could be read again. */
struct fresh_files {
    struct yk_agent_node *nodes[YK_FOLDER_NODES_MAX];
    struct yk_config *configs[YK_FOLDER_NODES_MAX];
    size_t count;
};

static void read_again(struct fresh_files *fresh, struct yk_agent_node *node)
{
    struct yk_log_source log = yk_agent_shared_log(node);
    struct yk_refusal why;
    struct yk_config *config = yk_new(sizeof *config, &why);

    if (config != NULL && yk_config_load(config, node->reload.path, YK_SITE_FILE, &why)) {
        fresh->nodes[fresh->count] = node;
        fresh->configs[fresh->count++] = config;
        return;
    }
    free(config);
    if (yk_file_is_there(node->reload.path)) {
        yk_log_from(&log, YK_LOG_ERROR, "reload: %s; keeping this node's configuration", why.text);
    } else {
        yk_log_from(&log, YK_LOG_WARNING, "%s was removed; restart the agent to stop this node",
                    node->reload.path);
    }
}

static void adopt(struct yk_agent_node *node, const struct yk_config *config)
{
    const struct yk_agent_args *args = node->agent->args;
    struct yk_log_source log = yk_agent_shared_log(node);
    struct yk_refusal why;

    if (!yk_shared_config_check_keys(&args->folder->shared, config, &why)) {
        yk_log_from(&log, YK_LOG_WARNING, "%s; until then it uses their key", why.text);
    }
    yk_reload_adopt(&node->reload, config, &log);
    yk_agent_node_reload(node);
    if (!args->level_is_held) {
        node->log.level = config->log_level;
        if (node == node->agent->nodes) {
            yk_log_set_level(config->log_level);
        }
    }
}

/* A majority cannot open the other nodes, nor those whose files could not be read. */
static bool check_all_open(const struct yk_agent *agent, const struct fresh_files *fresh,
                           struct yk_refusal *why)
{
    size_t i = 0; /* both lists have the same order */

    for (const struct yk_agent_node *node = agent->nodes; node != NULL; node = node->next, i++) {
        if (i == fresh->count || fresh->nodes[i] != node ||
            fresh->configs[i]->key_choice != YK_KEY_CHOICE_OPEN) {
            return yk_refuse(why, YK_EXIT_CONFIG,
                             "%s: psk_file: not null, but other nodes in the folder would drop "
                             "the key that all share; make them agree",
                             node->reload.path);
        }
    }
    return true;
}

static bool reload_running(struct yk_agent *agent, const struct fresh_files *fresh,
                           struct yk_refusal *why)
{
    const struct yk_config *shared;
    bool is_opening;

    if (fresh->count == 0) {
        return yk_refuse(why, YK_EXIT_CONFIG, "no running node has a valid file");
    }
    shared = yk_config_majority((const struct yk_config *const *)fresh->configs, fresh->count);
    is_opening = agent->args->auth->key.set && shared->key_choice == YK_KEY_CHOICE_OPEN;
    if ((is_opening && !check_all_open(agent, fresh, why)) ||
        !yk_reload_keys(shared, agent->args->auth, why)) {
        return false;
    }
    yk_filter_forget_frames(&agent->sharing->filter);
    yk_shared_config_set_keys(&agent->args->folder->shared, shared);
    for (size_t i = 0; i < fresh->count; i++) {
        adopt(fresh->nodes[i], fresh->configs[i]);
    }
    return true;
}

void yk_agent_folder_reload(struct yk_agent *agent)
{
    struct yk_node_set *set = agent->args->folder;
    struct fresh_files fresh = {.count = 0};
    struct yk_refusal why;
    bool good;

    for (struct yk_agent_node *node = agent->nodes; node != NULL; node = node->next) {
        read_again(&fresh, node);
    }
    good = reload_running(agent, &fresh, &why);
    for (size_t i = 0; i < fresh.count; i++) {
        yk_config_fini(fresh.configs[i]);
        free(fresh.configs[i]);
    }
    if (!good) {
        yk_log(YK_LOG_ERROR, "reload: %s; nothing was changed", why.text);
        return;
    }
    if (!yk_node_set_load(set, warn, &why)) {
        yk_log(YK_LOG_ERROR, "reload: %s", why.text);
    }
    yk_node_set_accept(set, agent->args->auth);
    start_accepted(agent);
    yk_reload_log_done(agent->args->auth);
}

/* The interfaces for local and remote readers: status socket and telemetry. Pairing does not
 * depend on them, so an address or a path that is not available is reported as a finding and
 * tried again. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/handle.h"
#include "base/owner.h"
#include "service/log.h"
#include "shell/agent_internal.h"

#define RETRY_MS 2000

static bool write_status(void *owner, FILE *out)
{
    struct yk_status_facts facts;
    struct yk_node_view view;

    return yk_agent_see_process(owner, &view, &facts) && yk_status_write(&view, &facts, out);
}

static bool get_facts(void *owner, struct yk_node_view *view, struct yk_status_facts *facts)
{
    return yk_agent_see_process(owner, view, facts);
}

/* Keeps the first problem. */
static void note_problem(char problem[YK_REFUSAL_MAX], const struct yk_refusal *why)
{
    if (problem[0] == '\0') {
        snprintf(problem, YK_REFUSAL_MAX, "%s", why->text);
    }
}

static void open_status(struct yk_status **status, const char *path, struct yk_agent_node *node)
{
    struct yk_refusal why;

    if (*status != NULL) {
        return;
    }
    /* If this fails, opening the socket fails too and gives the reason. */
    if (strncmp(path, YK_STATUS_DIRECTORY "/", sizeof YK_STATUS_DIRECTORY) == 0 &&
        mkdir(YK_STATUS_DIRECTORY, 0755) == 0) {
        yk_owner_give(YK_STATUS_DIRECTORY);
    }
    yk_owner_begin();
    *status = yk_status_open(&node->agent->loop, path, node, write_status, &why);
    yk_owner_end();
    if (*status == NULL) {
        note_problem(node->agent->status_problem, &why);
    }
}

static bool has_same_socket(const struct yk_config *a, const struct yk_config *b)
{
    return a->status_socket_given && strcmp(a->status_socket, b->status_socket) == 0;
}

static bool has_same_telemetry(const struct yk_config *a, const struct yk_config *b)
{
    return a->telemetry && a->telemetry_at.port == b->telemetry_at.port &&
           memcmp(a->telemetry_at.ip, b->telemetry_at.ip, sizeof a->telemetry_at.ip) == 0;
}

/* Each server describes the whole process, so nodes that name the same address share one. */
static bool is_first_with(const struct yk_agent_node *node,
                          bool (*has_same)(const struct yk_config *a, const struct yk_config *b))
{
    for (const struct yk_agent_node *other = node->agent->nodes; other != node;
         other = other->next) {
        if (has_same(other->config, node->config)) {
            return false;
        }
    }
    return true;
}

static void serve_node(struct yk_agent_node *node)
{
    struct yk_agent *agent = node->agent;
    const struct yk_config *config = node->config;
    struct yk_refusal why;

    if (config->status_socket_given && is_first_with(node, has_same_socket)) {
        open_status(&node->status, config->status_socket, node);
    }
    if (config->telemetry && node->telemetry.http == NULL &&
        is_first_with(node, has_same_telemetry) &&
        !yk_telemetry_open(&node->telemetry, &agent->loop, config, node, get_facts, &why)) {
        note_problem(agent->telemetry_problem, &why);
    }
}

static void open_missing(uv_timer_t *timer)
{
    struct yk_agent *agent = timer->data;
    bool needs_default = false;

    agent->status_problem[0] = agent->telemetry_problem[0] = '\0';
    for (struct yk_agent_node *node = agent->nodes; node != NULL; node = node->next) {
        serve_node(node);
        needs_default = needs_default || !node->config->status_socket_given;
    }
    if (needs_default) {
        open_status(&agent->status, agent->status_path, agent->nodes);
    }
    if (agent->status_problem[0] != '\0' || agent->telemetry_problem[0] != '\0') {
        uv_timer_start(timer, open_missing, RETRY_MS, 0);
    }
}

/* The socket of a folder is named after it, with a mark that no node id has. */
static void choose_default_path(struct yk_agent *agent)
{
    const struct yk_node_set *set = agent->args->folder;
    char folder[PATH_MAX];

    if (set == NULL) {
        strcpy(agent->status_path, agent->args->config->status_socket);
    } else {
        snprintf(agent->status_path, sizeof agent->status_path, YK_STATUS_DIRECTORY "/%c%.64s.sock",
                 YK_STATUS_FOLDER_MARK,
                 realpath(set->folder, folder) != NULL ? yk_file_base(folder) : "");
    }
}

void yk_agent_serve(struct yk_agent *agent)
{
    if (!yk_handle_is_open(&agent->serve_again)) {
        uv_timer_init(&agent->loop, &agent->serve_again);
        agent->serve_again.data = agent;
        choose_default_path(agent);
    }
    open_missing(&agent->serve_again);
}

static void close_status(struct yk_status **status)
{
    if (*status != NULL) {
        yk_owner_begin(); /* the socket's file is removed with the owner's rights */
        yk_status_close(*status, NULL);
        yk_owner_end();
        *status = NULL;
    }
}

void yk_agent_serve_end(struct yk_agent *agent)
{
    yk_handle_close(&agent->serve_again);
    close_status(&agent->status);
    for (struct yk_agent_node *node = agent->nodes; node != NULL; node = node->next) {
        close_status(&node->status);
        yk_telemetry_close(&node->telemetry);
    }
    yk_status_folder_free(&agent->status_folder);
}

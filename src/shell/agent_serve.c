/* The interfaces for local and remote readers: status socket and telemetry. Pairing does not
 * depend on them, so an address or a path that is not available is reported as a finding and
 * tried again. */
#include <stdio.h>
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

    yk_agent_see(owner, &view, &facts);
    return yk_status_write(&view, &facts, out);
}

static void get_facts(void *owner, struct yk_node_view *view, struct yk_status_facts *facts)
{
    yk_agent_see(owner, view, facts);
}

static bool open_status(struct yk_agent *agent, struct yk_refusal *why)
{
    const struct yk_config *config = agent->args->config;

    /* If this fails, opening the socket fails too and gives the reason. */
    if (strncmp(config->status_socket, YK_STATUS_DIRECTORY "/", sizeof YK_STATUS_DIRECTORY) == 0 &&
        mkdir(YK_STATUS_DIRECTORY, 0755) == 0) {
        yk_owner_give(YK_STATUS_DIRECTORY);
    }
    yk_owner_begin();
    agent->status =
        yk_status_open(&agent->loop, config->status_socket, agent->nodes, write_status, why);
    yk_owner_end();
    return agent->status != NULL;
}

static bool open_telemetry(struct yk_agent *agent, struct yk_refusal *why)
{
    const struct yk_config *config = agent->args->config;

    return !config->telemetry ||
           yk_telemetry_open(&agent->telemetry, &agent->loop, config, agent->nodes, get_facts, why);
}

static void note_problem(char problem[YK_REFUSAL_MAX], bool good, const struct yk_refusal *why)
{
    snprintf(problem, YK_REFUSAL_MAX, "%s", good ? "" : why->text);
}

static void open_missing(struct yk_agent *agent)
{
    struct yk_refusal why;

    if (agent->status == NULL) {
        note_problem(agent->status_problem, open_status(agent, &why), &why);
    }
    if (agent->telemetry.http == NULL) {
        note_problem(agent->telemetry_problem, open_telemetry(agent, &why), &why);
    }
    if (agent->status_problem[0] == '\0' && agent->telemetry_problem[0] == '\0') {
        uv_timer_stop(&agent->serve_again);
    }
}

static void try_again(uv_timer_t *timer)
{
    open_missing(timer->data);
}

void yk_agent_serve(struct yk_agent *agent)
{
    uv_timer_init(&agent->loop, &agent->serve_again);
    agent->serve_again.data = agent;
    uv_timer_start(&agent->serve_again, try_again, RETRY_MS, RETRY_MS);
    open_missing(agent);
}

void yk_agent_serve_end(struct yk_agent *agent)
{
    yk_handle_close(&agent->serve_again);
    if (agent->status != NULL) {
        yk_owner_begin(); /* the socket's file is removed with the owner's rights */
        yk_status_close(agent->status, NULL);
        yk_owner_end();
        agent->status = NULL;
    }
    yk_telemetry_close(&agent->telemetry);
}

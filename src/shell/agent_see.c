/* Collects what the agent's parts know, for status and diagnosis. */
#include <string.h>

#include "base/build.h"
#include "base/spawn.h"
#include "base/work.h"
#include "shell/agent_internal.h"

/* Long enough for a switch that forwards nothing until it has learned its spanning tree. */
#define SETTLED_AFTER (40 * YK_SECOND)

void yk_agent_see(struct yk_agent_node *node, struct yk_node_view *view,
                  struct yk_status_facts *facts)
{
    struct yk_agent *agent = node->agent;
    const struct yk_network *network = &agent->args->config->network;
    yk_time now = uv_hrtime();

    *facts = (struct yk_status_facts){
        .network = network,
        .socket = &agent->group.socket,
        .auth = agent->args->auth,
        .started = agent->started,
        .sent = agent->sent_at > agent->started ? agent->sent_at : agent->started,
        .evidence = {
            .now = now,
            .is_settled = now >= agent->started + SETTLED_AFTER,
            .wall_ns = yk_wall_now(),
            .built_ns = yk_build_time * (int64_t)YK_SECOND,
            .interface = agent->group.join.joined_name,
            .network_problem = agent->group.join.problem,
            .is_loopback = agent->group.join.is_loopback,
            .send_failure = agent->send_error != 0 ? strerror(agent->send_error) : "",
            .receive_error = agent->group.socket.read_error,
            .save_failure = node->save_failure,
            .state_file = node->saver.path,
            .saving_for = node->saver.busy ? now - node->saver.since : 0,
            .status_problem = agent->status_problem[0] != 0 ? agent->status_problem : NULL,
            .telemetry_problem = agent->telemetry_problem[0] != 0 ? agent->telemetry_problem : NULL,
            .threadless = yk_work_threadless(),
            .unfenced = yk_spawn_unfenced(),
            .filtered = yk_group_filtered(&agent->group, now),
        }};
    yk_driver_host_see_stream(&node->host, &facts->stream);
    yk_querier_see(&agent->querier, agent->group.socket.joined_ifindex, now, &facts->querier);
    yk_node_view(node->core, view);
    yk_status_see(facts, view);
}

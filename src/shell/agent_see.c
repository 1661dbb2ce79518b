/* Collects what the agent's parts know, for status and diagnosis. */
#include <stdio.h>
#include <string.h>

#include "base/build.h"
#include "base/spawn.h"
#include "base/work.h"
#include "shell/agent_internal.h"

/* Long enough for a switch that forwards nothing until it has learned its spanning tree. */
#define SETTLED_AFTER (40 * YK_SECOND)

/* Leaves out the facts that take system calls. */
static void see_quickly(struct yk_agent_node *node, struct yk_node_view *view,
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
            .move = agent->group.join.move,
            .send_failure = agent->send_error != 0 ? strerror(agent->send_error) : "",
            .receive_error = agent->group.socket.read_error,
            .blocked = yk_socket_blocked(&agent->group.socket),
            .save_failure = node->save_failure,
            .state_file = node->saver.path,
            .saving_for = node->saver.busy ? now - node->saver.since : 0,
            .status_problem = agent->status_problem[0] != 0 ? agent->status_problem : NULL,
            .telemetry_problem = agent->telemetry_problem[0] != 0 ? agent->telemetry_problem : NULL,
            .threadless = yk_work_threadless(),
            .unfenced = yk_spawn_unfenced(),
        }};
    yk_driver_host_see_stream(&node->host, &facts->stream);
    yk_driver_host_last_line(&node->host, facts->last_line);
    yk_node_view(node->core, view);
    yk_status_see(facts, view);
}

void yk_agent_see(struct yk_agent_node *node, struct yk_node_view *view,
                  struct yk_status_facts *facts)
{
    struct yk_agent *agent = node->agent;

    see_quickly(node, view, facts);
    facts->evidence.filtered = yk_group_filtered(&agent->group, facts->evidence.now);
    yk_querier_see(&agent->querier, agent->group.socket.joined_ifindex, facts->evidence.now,
                   &facts->querier);
}

struct yk_condition yk_agent_condition(struct yk_agent_node *node, struct yk_node_view *view,
                                       struct yk_peer *self)
{
    struct yk_status_facts facts;

    see_quickly(node, view, &facts);
    yk_status_self(self, view, &facts);
    if (facts.evidence.network_problem[0] != '\0' || facts.evidence.blocked.port != 0) {
        node->agent->doubts_silence_until = facts.evidence.now + SETTLED_AFTER;
    }

    const struct yk_peer *source = yk_peers_find(view->peers, &self->pairing.producer);
    bool is_unheard = source == nullptr || source->presence == YK_PRESENCE_LOST;

    if (is_unheard && facts.evidence.now < node->agent->doubts_silence_until &&
        yk_faults_has(self->faults, YK_FAULT_SOURCE_UNREACHABLE)) {
        return yk_condition_given(view->peers, self, yk_verdict_without_source(view->peers, self));
    }
    return yk_condition_of(view->peers, self);
}

static void diagnose_node(const struct yk_status_facts *facts, struct yk_findings *findings)
{
    size_t kept = 0;

    yk_diagnose(findings, &facts->evidence);
    for (size_t i = 0; i < findings->count; i++) {
        if (yk_cause_is_of_node(findings->list[i].cause)) {
            findings->list[kept++] = findings->list[i];
        }
    }
    findings->count = kept;
}

void yk_agent_diagnose_node(struct yk_agent_node *node, struct yk_findings *findings)
{
    struct yk_status_facts facts;
    struct yk_node_view view;

    see_quickly(node, &view, &facts);
    diagnose_node(&facts, findings);
}

static void add_member(struct yk_status_folder *folder, struct yk_agent_node *node, bool is_self,
                       yk_time now)
{
    const struct yk_id *id = &node->config->id;
    struct yk_findings findings;
    struct yk_status_facts facts;
    struct yk_node_view view;
    json_t *member;

    see_quickly(node, &view, &facts);
    facts.evidence.now = now; /* the ages in one status are measured from one time */
    if (!is_self) {
        yk_status_self(&folder->others[folder->other_count++], &view, &facts);
    }
    member = json_pack("{s:s,s:o}", "id", id->text, "retry_ms", yk_status_retry_ms(&view, now));
    yk_status_add_last_line(member, &facts);
    json_array_append_new(folder->members, member);
    diagnose_node(&facts, &findings);
    for (size_t i = 0; i < findings.count; i++) {
        yk_status_folder_add_finding(folder, id, findings.list[i].cause, findings.list[i].text);
    }
    folder->has_save_failure |= node->save_failure[0] != '\0';
    folder->has_id_conflict |= view.id_conflict;
    folder->has_clock_ahead |= view.clock_ahead;
    if (view.seq_left < folder->least_seq_left) {
        folder->least_seq_left = view.seq_left;
    }
}

static void add_refused(struct yk_status_folder *folder, const struct yk_node_set *set)
{
    char text[sizeof "not started: " + YK_REFUSAL_MAX];

    for (const struct yk_node_file *file = set->files; file != NULL; file = file->next) {
        if (file->phase == YK_NODE_FILE_REFUSED) {
            snprintf(text, sizeof text, "not started: %s", file->why.text);
            yk_status_folder_add_finding(folder, &file->id, YK_CAUSE_AGENT, text);
            folder->refused++;
        }
    }
}

/* A node behind the filter knows only a part of the site. */
static void adopt_site(const struct yk_agent_node *first, struct yk_node_view *view,
                       struct yk_status_facts *facts)
{
    struct yk_node_view whole;

    yk_node_view(first->core, &whole);
    view->site = facts->evidence.site = whole.site;
    view->clocks = facts->evidence.clocks = whole.clocks;
    view->peers = whole.peers;
    view->intents = whole.intents;
    view->settings_cache = whole.settings_cache;
    view->drops = whole.drops;
    view->accepted = whole.accepted;
}

bool yk_agent_see_process(struct yk_agent_node *node, struct yk_node_view *view,
                          struct yk_status_facts *facts)
{
    struct yk_agent *agent = node->agent;
    const struct yk_node_set *set = agent->args->folder;
    struct yk_status_folder *folder = &agent->status_folder;
    size_t count = 1;

    yk_agent_see(node, view, facts);
    if (set == NULL) {
        return true;
    }
    for (const struct yk_agent_node *each = agent->nodes->next; each != NULL; each = each->next) {
        count++;
    }
    if (!yk_status_folder_reset(folder, set->folder, count)) {
        return false;
    }
    add_refused(folder, set);
    for (struct yk_agent_node *each = agent->nodes; each != NULL; each = each->next) {
        add_member(folder, each, each == node, facts->evidence.now);
    }
    yk_status_folder_sort(folder);
    adopt_site(agent->nodes, view, facts);
    facts->folder = folder;
    return true;
}

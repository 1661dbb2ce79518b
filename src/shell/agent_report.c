/* What the agent tells its log and the service manager. With several nodes, a line names its node,
 * and what concerns all of them is logged once. */
#include <inttypes.h>
#include <stdio.h>

#include "diagnosis/trouble.h"
#include "shell/agent_internal.h"
#include "shell/status_line.h"

#define DIAGNOSIS_PAUSE YK_SECOND
#define NODE_DIAGNOSIS_PAUSE (3 * YK_SECOND) /* for each node of a folder */
#define KERNEL_DROPS_PAUSE (10 * YK_SECOND)  /* between two log lines about them */

/* Every node notices these, and the first one notices all of them. */
static bool is_about_site(enum yk_event event)
{
    return event == YK_NOTE_PEER_NEW || event == YK_NOTE_PEER_GONE || event == YK_NOTE_NODE_LOST ||
           event == YK_NOTE_NODE_RETURNED || event == YK_NOTE_TWO_SENDERS ||
           event == YK_NOTE_CLOCK_APART || event == YK_NOTE_CLOCK_LEVEL ||
           event == YK_NOTE_REISSUED || event == YK_NOTE_SETTINGS_RESENT ||
           event == YK_EVENT_RX_DROP;
}

/* These usually happen to all nodes at once. */
static bool has_shared_cause(enum yk_event event)
{
    return event == YK_NOTE_SAVE_FAILED || event == YK_NOTE_SEQ_EXHAUSTED ||
           event == YK_NOTE_CLOCK_AHEAD || event == YK_EVENT_STARTED || event == YK_EVENT_STOPPING;
}

/* The counts are totals, so one line an hour is enough. log_other_keys explains those of "auth". */
static bool are_drops_due(const struct yk_agent_node *node, yk_time now)
{
    struct yk_agent *agent = node->agent;
    uint64_t sum = 0;

    for (int drop = YK_DROP_NONE + 1; drop < YK_DROP_DUP; drop++) {
        sum += drop != YK_DROP_AUTH ? node->drops[drop] : 0;
    }
    if (sum == agent->drops_logged || now < agent->drops_due) {
        return false;
    }
    agent->drops_logged = sum;
    agent->drops_due = now + YK_HOUR;
    return true;
}

void yk_agent_log_event(struct yk_agent_node *node, enum yk_event event, struct yk_slice detail,
                        yk_time now)
{
    struct yk_log_source shared = yk_agent_shared_log(node);

    if (is_about_site(event) && node != node->agent->nodes) {
        return;
    }
    if (event == YK_EVENT_RX_DROP ? !are_drops_due(node, now)
                                  : yk_fault_log_is_retry(node, event)) {
        yk_log_kind_from(&node->log, YK_LOG_DEBUG, NULL, "%s %.*s", yk_event_name(event),
                         (int)detail.size, (const char *)detail.data);
    } else if (is_about_site(event)) {
        yk_log_event(event, detail, now);
    } else {
        yk_log_event_from(has_shared_cause(event) ? &shared : &node->log, event, detail, now);
    }
}

static void log_other_keys(struct yk_agent *agent, yk_time now)
{
    char text[YK_REFUSED_TEXT_MAX];
    const struct yk_refused *refused = NULL;
    struct yk_node_view view;

    yk_node_view(agent->nodes->core, &view);
    while ((refused = yk_site_next_refused(view.site, YK_REFUSED_KEY, refused, now)) != NULL) {
        if (yk_other_keys_note(&agent->other_keys, &refused->origin, now)) {
            yk_log_kind(YK_LOG_WARNING, NULL, "%s", yk_refused_text(text, view.site, refused));
        }
    }
}

static void log_kernel_drops(struct yk_agent *agent, yk_time now)
{
    uint64_t drops = agent->group.socket.kernel_drops;

    if (drops != agent->kernel_drops_reported &&
        now - agent->kernel_drops_reported_at >= KERNEL_DROPS_PAUSE) {
        yk_log(YK_LOG_WARNING,
               "the kernel dropped %" PRIu64 " datagrams (%" PRIu64
               " since startup): receive buffer full (%d bytes)",
               drops - agent->kernel_drops_reported, drops, agent->group.socket.granted);
        agent->kernel_drops_reported = drops;
        agent->kernel_drops_reported_at = now;
    }
}

/* Causes that are logged when they begin, by the code that detects them or by the node for each
 * peer, are not logged again. */
static bool is_logged_elsewhere(enum yk_cause cause)
{
    return cause == YK_CAUSE_NETWORK || cause == YK_CAUSE_SAVING || cause == YK_CAUSE_LOSSES ||
           cause == YK_CAUSE_TWO_SENDERS;
}

static void log_finding(void *owner, enum yk_cause cause, bool has_begun, const char *text)
{
    const struct yk_agent *agent = owner;

    if (!is_logged_elsewhere(cause) &&
        (agent->args->folder == NULL || !yk_cause_is_of_node(cause))) {
        yk_log(has_begun ? YK_LOG_WARNING : YK_LOG_INFO, "%s", text);
    }
}

static void log_node_finding(void *owner, enum yk_cause cause, bool has_begun, const char *text)
{
    struct yk_log_source shared = yk_agent_shared_log(owner);

    if (!is_logged_elsewhere(cause)) {
        yk_log_kind_from(&shared, has_begun ? YK_LOG_WARNING : YK_LOG_INFO,
                         has_begun ? yk_cause_name(cause) : text, "%s", text);
    }
}

static void log_findings(struct yk_agent *agent)
{
    struct yk_findings findings;
    struct yk_status_facts facts;
    struct yk_node_view view;

    yk_agent_see(agent->nodes, &view, &facts);
    yk_diagnose(&findings, &facts.evidence);
    yk_findings_follow(&agent->reported, &findings, agent, log_finding);
}

static void notify_node_status(struct yk_agent *agent, yk_time now)
{
    struct yk_agent_node *node = agent->nodes;
    char line[YK_NOTIFY_MAX] = "";
    struct yk_node_view view;
    struct yk_peer self;
    struct yk_condition condition = yk_agent_condition(node, &view, &self);

    yk_append(line, sizeof line, "", "%s",
              agent->group.join.problem[0] != 0 ? agent->group.join.problem : node->save_failure);
    if ((agent->reported & 1U << YK_CAUSE_OTHER_KEY) != 0) {
        yk_append(line, sizeof line, "; ", "the other nodes use another key");
    }
    yk_status_line_add(line, view.site, &self, &condition, now);
    yk_notify_status_text(&agent->notify, line, now);
}

/* Sends a line like "3 with a problem; nodes: 238 active, 2 error, 1 not started". */
static void notify_folder_status(struct yk_agent *agent, yk_time now)
{
    unsigned counts[YK_STATE_END] = {0}, refused = 0, problems = 0;
    char line[YK_NOTIFY_MAX] = "", states[YK_NOTIFY_MAX] = "";
    struct yk_node_view view;

    for (const struct yk_agent_node *node = agent->nodes; node != NULL; node = node->next) {
        yk_node_view(node->core, &view);
        counts[view.state]++;
        problems += node->fault_log.culprit.size > 0;
    }
    for (int state = YK_STATE_NONE + 1; state < YK_STATE_END; state++) {
        if (counts[state] > 0) {
            yk_append(states, sizeof states, ", ", "%u %s", counts[state],
                      yk_state_name((enum yk_state)state));
        }
    }
    for (const struct yk_node_file *file = agent->args->folder->files; file != NULL;
         file = file->next) {
        refused += file->phase == YK_NODE_FILE_REFUSED;
    }
    yk_append(line, sizeof line, "", "%s", agent->group.join.problem);
    if (problems > 0) {
        yk_append(line, sizeof line, "; ", "%u with a problem", problems);
    }
    yk_append(line, sizeof line, "; ", "nodes: %s", states);
    if (refused > 0) {
        yk_append(line, sizeof line, ", ", "%u not started", refused);
    }
    yk_notify_status_text(&agent->notify, line, now);
}

static void report_nodes(struct yk_agent *agent, yk_time now)
{
    struct yk_findings findings;

    for (struct yk_agent_node *node = agent->nodes; node != NULL; node = node->next) {
        yk_log_flush_from(&node->log, now);
        yk_fault_log_check(node, now);
        yk_agent_diagnose_node(node, &findings);
        yk_findings_follow(&node->reported, &findings, node, log_node_finding);
    }
    if (yk_notify_wants_status(&agent->notify, now)) {
        notify_folder_status(agent, now);
    }
}

void yk_agent_report(struct yk_agent *agent, yk_time now)
{
    yk_log_flush(now);
    log_kernel_drops(agent, now);
    if (now >= agent->diagnosed_at + DIAGNOSIS_PAUSE) {
        agent->diagnosed_at = now;
        log_findings(agent);
        log_other_keys(agent, now);
        if (agent->args->folder == NULL) {
            yk_fault_log_check(agent->nodes, now);
        }
    }
    if (agent->args->folder == NULL) {
        if (yk_notify_wants_status(&agent->notify, now) &&
            now >= agent->status_checked_at + YK_NOTIFY_PAUSE) {
            agent->status_checked_at = now;
            notify_node_status(agent, now);
        }
    } else if (now >= agent->nodes_diagnosed_at + NODE_DIAGNOSIS_PAUSE) {
        agent->nodes_diagnosed_at = now;
        report_nodes(agent, now);
    }
}

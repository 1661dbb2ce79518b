/* Selects and prints what the agents of this host have reported. */
#include <string.h>

#include "cli/local.h"
#include "command/print.h"
#include "diagnosis/label.h"
#include "diagnosis/trouble.h"

static const struct yk_local_agent *find_node(const struct yk_local *local, const struct yk_id *id)
{
    for (unsigned i = 0; i < local->agents; i++) {
        if (yk_id_equal(&local->list[i].id, id)) {
            return &local->list[i];
        }
    }
    return NULL;
}

const struct yk_stream_seen *yk_local_stream_of(const struct yk_local *local,
                                                const struct yk_id *node)
{
    const struct yk_local_agent *agent = find_node(local, node);

    return agent != NULL ? &agent->stream : NULL;
}

const char *yk_local_last_line_of(const struct yk_local *local, const struct yk_id *node)
{
    const struct yk_local_agent *agent = find_node(local, node);

    return agent != NULL && yk_id_equal(&agent->process->node, node) ? agent->process->last_line
                                                                     : "";
}

static bool is_same_build(const struct yk_local_process *a, const struct yk_local_process *b)
{
    return strcmp(a->version, b->version) == 0 && strcmp(a->commit, b->commit) == 0;
}

/* Counts the processes among the first `count` that run the same build as `process`. */
static unsigned count_build(const struct yk_local *local, unsigned count,
                            const struct yk_local_process *process)
{
    unsigned same = 0;

    for (unsigned i = 0; i < count; i++) {
        same += is_same_build(&local->processes[i], process);
    }
    return same;
}

/* With several builds, each is followed by who runs it. */
static void list_builds(const struct yk_local *local, char *out, size_t capacity)
{
    for (unsigned i = 0; i < local->process_count; i++) {
        const struct yk_local_process *process = &local->processes[i];
        unsigned same = count_build(local, local->process_count, process);

        if (count_build(local, i, process) > 0) {
            continue;
        }
        yk_append(out, capacity, "; ", "yoke %s, commit %s", process->version, process->commit);
        if (same < local->process_count) {
            yk_append(out, capacity, " ", "(%s%s)", process->name, same > 1 ? " and others" : "");
        }
    }
}

void yk_local_print_versions(const struct yk_local *local, FILE *out)
{
    char builds[YK_PRINT_MAX / 2] = "";

    list_builds(local, builds, sizeof builds);
    if (local->agents == 1) {
        yk_print(out, "agent %s on this host: %s", local->list[0].id.text, builds);
    } else if (local->agents > 1) {
        yk_print(out, "%u nodes on this host: %s", local->agents, builds);
    }
}

static bool is_same_finding(const struct yk_local_finding *a, const struct yk_local_finding *b)
{
    return a->finding.cause == b->finding.cause && strcmp(a->finding.text, b->finding.text) == 0;
}

/* Prints a finding once, however many agents report it. */
static void print_finding(const struct yk_local *local, size_t index)
{
    const struct yk_local_finding *finding = &local->findings[index];
    const char *name = finding->folder != NULL ? finding->folder->name : finding->agent.text;
    unsigned others = 0;

    for (size_t i = 0; i < local->finding_count; i++) {
        if (i != index && is_same_finding(&local->findings[i], finding)) {
            if (i < index) {
                return;
            }
            others++;
        }
    }
    if (others > 0) {
        yk_print_error("agent %s and %u more: %s", name, others, finding->finding.text);
    } else {
        yk_print_error("agent %s: %s", name, finding->finding.text);
    }
}

void yk_local_print_isolation(const struct yk_local *local, struct yk_context *context)
{
    struct yk_findings own;

    if (context->is_isolated) {
        return;
    }
    for (size_t i = 0; i < local->finding_count; i++) {
        if (yk_cause_isolates_host(local->findings[i].finding.cause)) {
            print_finding(local, i);
            context->is_isolated = true;
        }
    }
    yk_context_diagnose(context, &own);
    for (size_t i = 0; i < own.count && !context->is_isolated; i++) {
        if (yk_cause_isolates_host(own.list[i].cause)) {
            yk_print_error("%s", own.list[i].text);
            context->is_isolated = true;
        }
    }
}

void yk_local_print_findings(const struct yk_local *local, const struct yk_context *context)
{
    for (size_t i = 0; i < local->finding_count; i++) {
        enum yk_cause cause = local->findings[i].finding.cause;

        if (cause != YK_CAUSE_OPEN && !(context->is_isolated && yk_cause_isolates_host(cause))) {
            print_finding(local, i);
        }
    }
    if (local->findings_left_out > 0) {
        yk_print_error("similar problems on this host: %u more; run \"yoke why ID\" for one node",
                       local->findings_left_out);
    }
}

/* For a host without an agent. The problems of a single node are in its verdict. */
static void print_findings(struct yk_context *context)
{
    struct yk_findings findings;

    yk_context_diagnose(context, &findings);
    for (size_t i = 0; i < findings.count; i++) {
        if (findings.list[i].cause != YK_CAUSE_OPEN && findings.list[i].node.size == 0 &&
            !yk_cause_explains_silence(findings.list[i].cause)) {
            yk_print_error("%s", findings.list[i].text);
        }
    }
}

/* A known node has the cause in its verdict. Explains one, because a whole site may be next door. */
static size_t print_unknown_senders(const struct yk_site *site, enum yk_refused_why why)
{
    char text[YK_REFUSED_TEXT_MAX], others[YK_REFUSAL_MAX] = "";
    const struct yk_refused *refused = NULL;
    size_t count = 0;

    while (site->peers.table.count > 0 &&
           (refused = yk_site_next_refused(site, why, refused, yk_now())) != NULL) {
        if (yk_peers_find(&site->peers, &refused->origin) != NULL ||
            yk_origin_parse(refused->origin.text).program != NULL) {
            continue;
        }
        if (count++ == 0) {
            yk_print_error("%s", yk_refused_text(text, site, refused));
        } else {
            yk_append(others, sizeof others, ", ", "%s", refused->origin.text);
        }
    }
    if (others[0] != '\0') {
        yk_print_error("also dropped: control messages from %s", others);
    }
    return count;
}

size_t yk_local_print_beyond_nodes(const struct yk_local *local, struct yk_context *context)
{
    yk_local_print_findings(local, context);
    if (local->agents == 0) {
        print_findings(context);
    }

    size_t count = 0;

    for (enum yk_refused_why why = YK_REFUSED_KEY; why <= YK_REFUSED_HIGH; why++) {
        count += print_unknown_senders(&context->observer->site, why);
    }
    return count;
}

void yk_local_findings_of(const struct yk_local *local, const struct yk_id *agent,
                          struct yk_findings *findings)
{
    const struct yk_local_agent *running = find_node(local, agent);

    findings->count = 0;
    for (size_t i = 0; i < local->finding_count && findings->count < YK_FINDINGS_MAX; i++) {
        const struct yk_local_finding *finding = &local->findings[i];
        bool applies = finding->folder != NULL
                           ? running != NULL && running->process == finding->folder
                           : yk_id_equal(&finding->agent, agent);

        /* A refused file says nothing about a node that runs from another one. */
        if (applies && (running == NULL || finding->finding.cause != YK_CAUSE_AGENT)) {
            findings->list[findings->count++] = finding->finding;
        }
    }
}

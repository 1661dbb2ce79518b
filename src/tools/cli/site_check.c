#include "cli/site_check.h"

#include <stdlib.h>

#include "cli/node_warnings.h"
#include "cli/ping_loop.h"
#include "cli/writer.h"
#include "command/print.h"
#include "diagnosis/location.h"
#include "diagnosis/trouble.h"
#include "diagnosis/wall.h"

struct report {
    const struct yk_options *options;
    const struct yk_site *site;
    const struct yk_local *local;
    const struct yk_ping *asked;
    struct yk_problems problems;
    size_t nodes, dropped;
    /* The number of checks with each verdict. A fault that is not broken is a warning. */
    size_t faults[YK_CHECK_UNCHECKED + 1], pings[YK_CHECK_UNCHECKED + 1];
};

/* In the text, one line stands for the nodes of a host that have the same trouble. */
static void print_once(const struct report *report, const struct yk_id *node,
                       struct yk_check *check, size_t index, size_t count,
                       bool (*are_alike)(const struct report *report, size_t a, size_t b))
{
    size_t others = 0;

    for (size_t i = 0; !report->options->json && i < count; i++) {
        if (i != index && are_alike(report, i, index)) {
            if (i < index) {
                return;
            }
            others++;
        }
    }
    if (others > 0) {
        yk_append(check->text, sizeof check->text, "; ", "likewise %zu more on its host", others);
    }
    yk_writer(report->options->json)->check(stdout, node, check);
}

static struct yk_check count_fault(struct report *report, const struct yk_id *node,
                                   enum yk_verdict verdict, const char *text)
{
    struct yk_check check = {.name = "fault", .verdict = verdict};

    if (verdict != YK_CHECK_BROKEN) {
        check.name = "warning";
        snprintf(check.text, sizeof check.text, "%s", node->text);
    }
    yk_append(check.text, sizeof check.text, ": ", "%s", text);
    yk_append(check.next, sizeof check.next, "", "yoke why %s%s", node->text,
              yk_access_options(report->options));
    report->faults[verdict]++;
    return check;
}

static void print_fault(struct report *report, const struct yk_id *node, enum yk_verdict verdict,
                        const char *text)
{
    const struct yk_check check = count_fault(report, node, verdict, text);

    yk_writer(report->options->json)->check(stdout, node, &check);
}

/* The fault of its host that is this problem, or none. */
static enum yk_fault obstacle_in(const struct report *report, size_t index)
{
    const struct yk_peer *peer = report->problems.list[index].peer;
    const enum yk_fault obstacle = yk_obstacle_of(peer);

    if (obstacle == YK_FAULT_NONE) {
        return YK_FAULT_NONE;
    }

    const struct yk_node_verdict verdict = yk_verdict_of(&report->site->peers, peer);

    return yk_verdict_cause(&verdict) == obstacle ? obstacle : YK_FAULT_NONE;
}

static bool share_obstacle(const struct report *report, size_t a, size_t b)
{
    const struct yk_peer *left = report->problems.list[a].peer;
    const struct yk_peer *right = report->problems.list[b].peer;

    return left != nullptr && right != nullptr && yk_same_host(left, right) &&
           obstacle_in(report, b) != YK_FAULT_NONE &&
           obstacle_in(report, a) == obstacle_in(report, b);
}

static void print_problem(struct report *report, size_t index)
{
    const struct yk_problem *problem = &report->problems.list[index];
    const struct yk_refused *refused = yk_site_refused(report->site, &problem->id, yk_now());
    const enum yk_fault obstacle = obstacle_in(report, index);
    char text[YK_PROBLEM_TEXT_MAX], cause[YK_REFUSED_TEXT_MAX];

    yk_problem_text(text, &report->problems, problem);
    if (refused != nullptr && !yk_peers_is_live(&report->site->peers, &problem->id)) {
        yk_append(text, sizeof text, "; ", "%s", yk_refused_text(cause, report->site, refused));
    }

    struct yk_check check = count_fault(report, &problem->id, YK_CHECK_BROKEN, text);

    if (obstacle != YK_FAULT_NONE) {
        snprintf(check.next, sizeof check.next, "on %s: %s", YK_HOST_TEXT(problem->peer),
                 yk_fault_info(obstacle)->remedy);
    }
    print_once(report, &problem->id, &check, index, report->problems.count, share_obstacle);
}

static void print_faults(struct report *report)
{
    const struct yk_problems *problems = &report->problems;
    const bool own_clock_is_wrong = yk_own_clock_is_wrong(problems->peers);
    const struct yk_peer *peer = nullptr;
    char text[YK_PROBLEM_TEXT_MAX];

    for (size_t i = 0; i < report->local->finding_count; i++) {
        const struct yk_local_finding *found = &report->local->findings[i];

        if (found->finding.cause == YK_CAUSE_AGENT &&
            yk_problem_of(problems, &found->agent) == nullptr) {
            snprintf(text, sizeof text, "%s: its agent on this host is hung", found->agent.text);
            print_fault(report, &found->agent, YK_CHECK_BROKEN, text);
        }
    }
    for (size_t i = 0; i < problems->count; i++) {
        print_problem(report, i);
    }
    while ((peer = yk_peers_next(problems->peers, peer)) != nullptr) {
        const struct yk_condition condition = yk_condition_of(problems->peers, peer);
        struct yk_wall_problem wall;
        struct yk_node_warnings warnings;
        struct yk_notes notes;

        if (yk_wall_problem(&wall, problems->peers, peer)) {
            print_fault(report, &peer->entry.id, YK_CHECK_BROKEN, wall.text);
        }
        yk_notes_of(&notes, problems->peers, peer, &condition);
        for (size_t i = 0; i < notes.count; i++) {
            if (notes.list[i].is_problem) {
                print_fault(report, &peer->entry.id, YK_CHECK_UNCHECKED, notes.list[i].text);
            }
        }
        yk_node_warnings_of(&warnings, problems->peers, peer, own_clock_is_wrong);
        for (size_t i = 0; i < warnings.count; i++) {
            print_fault(report, &peer->entry.id, YK_CHECK_UNCHECKED, warnings.list[i]);
        }
    }
}

static bool share_result(const struct report *report, size_t a, size_t b)
{
    const struct yk_ping *asked = report->asked;
    const struct yk_peer *left = yk_peers_find(&report->site->peers, &asked[a].node);
    const struct yk_peer *right = yk_peers_find(&report->site->peers, &asked[b].node);

    return asked[a].result == asked[b].result && left != nullptr && right != nullptr &&
           yk_same_host(left, right);
}

static void print_hearing(struct report *report, size_t index, const char *key)
{
    const struct yk_ping *ping = &report->asked[index];
    const struct yk_peer *peer = yk_peers_find(&report->site->peers, &ping->node);
    struct yk_check check = yk_ping_check(ping, key);
    const bool is_explained = !yk_peers_is_live(&report->site->peers, &ping->node) ||
                              yk_obstacle_of(peer) == YK_FAULT_CONTROL_BLOCKED;

    report->pings[check.verdict]++;
    if (check.verdict == YK_CHECK_BROKEN) {
        yk_append(check.next, sizeof check.next, "; ", "see yoke why %s", ping->node.text);
    }
    if (check.verdict != YK_CHECK_OK &&
        !(is_explained && yk_problem_of(&report->problems, &ping->node) != nullptr)) {
        print_once(report, &ping->node, &check, index, report->nodes, share_result);
    }
}

static int print_summary(const struct report *report)
{
    const size_t *faults = report->faults, *pings = report->pings;
    struct yk_check check = {.name = "site", .verdict = YK_CHECK_OK};
    int status = YK_EXIT_OK;

    if (faults[YK_CHECK_BROKEN] + pings[YK_CHECK_BROKEN] > 0) {
        check.verdict = YK_CHECK_BROKEN;
        status = YK_EXIT_NO;
    } else if (pings[YK_CHECK_UNCHECKED] + report->dropped > 0) {
        check.verdict = YK_CHECK_UNCHECKED;
        status = YK_EXIT_UNANSWERED;
    }
    snprintf(check.text, sizeof check.text, "nodes: %zu; problems: %zu; warnings: %zu",
             report->nodes, faults[YK_CHECK_BROKEN], faults[YK_CHECK_UNCHECKED]);
    if (!report->options->no_send) {
        yk_append(check.text, sizeof check.text, "; ",
                  "hearing this host: %zu yes, %zu no, %zu unchecked", pings[YK_CHECK_OK],
                  pings[YK_CHECK_BROKEN], pings[YK_CHECK_UNCHECKED]);
    }
    if (report->dropped > 0) {
        yk_append(check.text, sizeof check.text, "; ", "dropped for their key or clock: %zu",
                  report->dropped);
    }
    if (report->local->agents == 0) {
        yk_append(check.text, sizeof check.text, "; ", "%s",
                  "without an agent here, offline screens are not known");
    }
    yk_writer(report->options->json)->check(stdout, &(struct yk_id){}, &check);
    return status;
}

static int check_site(struct report *report, struct yk_transmitter *transmitter,
                      struct yk_ping *pings)
{
    const struct yk_local *local = report->local;
    struct yk_context *context = transmitter->context;
    const size_t asked = report->options->no_send ? 0 : report->nodes;

    if (report->nodes == 0 || context->is_isolated) { /* it cannot judge the others */
        yk_local_print_findings(local, context);
        return YK_EXIT_UNANSWERED;
    }
    yk_ping_loop(transmitter, pings, asked);
    yk_peers_expire_all(&context->observer->site.peers, yk_now());
    if (!yk_problems_find(&report->problems, &context->observer->site.peers)) {
        yk_print_error("out of memory");
        return YK_EXIT_INTERNAL;
    }
    report->dropped = yk_local_print_beyond_nodes(local, context);
    print_faults(report);
    for (size_t i = 0; i < asked; i++) {
        print_hearing(report, i, context->access.auth.key.fingerprint);
    }
    yk_problems_free(&report->problems);
    return print_summary(report);
}

int yk_site_check(struct yk_transmitter *transmitter, struct yk_local *local,
                  const struct yk_options *options)
{
    struct report report = {
        .options = options, .site = &transmitter->context->observer->site, .local = local};
    struct yk_refusal why;
    struct yk_ping *pings = yk_pings_for_site(transmitter->context, local, &report.nodes, &why);

    if (pings == nullptr) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }
    report.asked = pings;

    const int status = check_site(&report, transmitter, pings);

    free(pings);
    return status;
}

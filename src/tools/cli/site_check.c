#include "cli/site_check.h"

#include <stdlib.h>

#include "cli/ping_loop.h"
#include "cli/writer.h"
#include "command/print.h"
#include "diagnosis/wall.h"

struct report {
    const struct yk_options *options;
    struct yk_problems problems;
    size_t nodes, other_keys;
    /* The number of checks with each verdict. A fault that is not broken is a warning. */
    size_t faults[YK_CHECK_UNCHECKED + 1], pings[YK_CHECK_UNCHECKED + 1];
};

static void print_fault(struct report *report, const struct yk_id *node, enum yk_verdict verdict,
                        const char *text)
{
    struct yk_check check = {.name = "fault", .verdict = verdict};

    if (verdict != YK_CHECK_BROKEN) {
        check.name = "warning";
        snprintf(check.text, sizeof check.text, "%s", node->text);
    }
    yk_append(check.text, sizeof check.text, ": ", "%s", text);
    yk_append(check.next, sizeof check.next, "", "yoke why %s%s", node->text,
              yk_access_options(report->options));
    yk_writer(report->options->json)->check(stdout, node, &check);
    report->faults[verdict]++;
}

static void print_faults(struct report *report)
{
    const struct yk_problems *problems = &report->problems;
    const struct yk_peer *peer = nullptr;
    char text[YK_PROBLEM_TEXT_MAX];

    for (size_t i = 0; i < problems->count; i++) {
        print_fault(report, &problems->list[i].id, YK_CHECK_BROKEN,
                    yk_problem_text(text, problems, &problems->list[i]));
    }
    while ((peer = yk_peers_next(problems->peers, peer)) != nullptr) {
        const struct yk_condition condition = yk_condition_of(problems->peers, peer);
        struct yk_wall_problem wall;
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
        for (enum yk_playback_feature feature = 0; feature < YK_PLAYBACK_FEATURE_END; feature++) {
            if (yk_playback_warning(text, peer, feature)) {
                print_fault(report, &peer->entry.id, YK_CHECK_UNCHECKED, text);
            }
        }
    }
}

static void print_hearing(struct report *report, const struct yk_ping *ping, const char *key)
{
    const struct yk_check check = yk_ping_check(ping, key);
    const bool is_reported = !yk_peers_is_live(report->problems.peers, &ping->node) &&
                             yk_problem_of(&report->problems, &ping->node) != nullptr;

    report->pings[check.verdict]++;
    if (check.verdict != YK_CHECK_OK && !is_reported) {
        yk_writer(report->options->json)->check(stdout, &ping->node, &check);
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
    } else if (pings[YK_CHECK_UNCHECKED] + report->other_keys > 0) {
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
    if (report->other_keys > 0) {
        yk_append(check.text, sizeof check.text, "; ", "with another key: %zu", report->other_keys);
    }
    yk_writer(report->options->json)->check(stdout, &(struct yk_id){}, &check);
    return status;
}

static int check_site(struct report *report, struct yk_transmitter *transmitter,
                      const struct yk_local *local, struct yk_ping *pings)
{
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
    report->other_keys = yk_local_print_beyond_nodes(local, context);
    print_faults(report);
    for (size_t i = 0; i < asked; i++) {
        print_hearing(report, &pings[i], context->access.auth.key.fingerprint);
    }
    yk_problems_free(&report->problems);
    return print_summary(report);
}

int yk_site_check(struct yk_transmitter *transmitter, struct yk_local *local,
                  const struct yk_options *options)
{
    struct report report = {.options = options};
    struct yk_refusal why;
    struct yk_ping *pings = yk_pings_for_site(transmitter->context, local, &report.nodes, &why);

    if (pings == nullptr) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }

    const int status = check_site(&report, transmitter, local, pings);

    free(pings);
    return status;
}

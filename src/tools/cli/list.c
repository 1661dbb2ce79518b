/* list: shows the nodes and their states. */
#include <stdio.h>
#include <stdlib.h>

#include "base/natural.h"
#include "cli/arrival.h"
#include "cli/context.h"
#include "cli/local.h"
#include "cli/node_warnings.h"
#include "cli/writer.h"
#include "command/access.h"
#include "command/print.h"
#include "command/verbs.h"

static int by_id(const void *a, const void *b)
{
    const struct yk_peer *const *left = a, *const *right = b;

    return yk_natural_compare((*left)->entry.id.text, (*right)->entry.id.text);
}

/* Returns how much longer to listen after the agents of this host have answered. */
static yk_time listening_time(const struct yk_options *options, struct yk_context *context,
                              const struct yk_local *local)
{
    if (options->listen_given || local->agents == 0) {
        return options->listen;
    }
    return context->is_complete ? 0 : YK_LISTEN_TIME - local->up_longest;
}

static bool listen_for(struct yk_context *context, yk_time duration, struct yk_refusal *why)
{
    if (!yk_context_join(context, why)) {
        return false;
    }
    yk_context_listen_until(context, context->joined + duration);
    return true;
}

static bool print_roster(struct yk_context *context, const struct yk_local *local, bool json,
                         struct yk_refusal *why)
{
    const struct yk_peers *peers = &context->observer->site.peers;
    struct yk_roster roster = {.context = context, .local = local, .now = yk_now()};
    const struct yk_peer *peer = NULL;

    roster.peers = yk_new((peers->table.count + 1) * sizeof *roster.peers, why);
    if (roster.peers == NULL) {
        return false;
    }
    if (!yk_problems_find(&roster.problems, peers)) {
        free(roster.peers);
        return yk_refuse(why, YK_EXIT_INTERNAL, "out of memory");
    }
    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        roster.peers[roster.count++] = peer;
    }
    qsort(roster.peers, roster.count, sizeof *roster.peers, by_id);
    roster.own_clock_is_wrong = yk_own_clock_is_wrong(peers);
    yk_writer(json)->roster(stdout, &roster);
    fflush(stdout);
    yk_problems_free(&roster.problems);
    free(roster.peers);
    if (roster.count == 0) {
        yk_print_error("no nodes found");
        yk_context_explain_silence(context);
    }
    return true;
}

static const char *stream_fault(const struct yk_path_facts *facts)
{
    return facts->arrival == YK_ARRIVAL_NONE    ? "the stream is not being received"
           : facts->unread > facts->arrived / 2 ? "the player is not reading the stream"
                                                : NULL;
}

/* A driver proves that the group is joined and the player runs, not that a stream arrives.
 * Prints the first screen of this host without a stream, and only that one: the check takes a
 * second where no stream arrives, and almost no time where it does. */
static void print_missing_stream(struct yk_context *context, const struct yk_options *options,
                                 const struct yk_local *local)
{
    struct yk_path_facts facts = {.site = &context->observer->site};
    char cause[256];

    for (unsigned i = 0; i < local->agents && stream_fault(&facts) == NULL; i++) {
        const struct yk_peer *peer =
            yk_peers_find(&context->observer->site.peers, &local->list[i].id);

        if (peer != NULL && peer->presence == YK_PRESENCE_LIVE && peer->state == YK_STATE_ACTIVE &&
            peer->role == YK_ROLE_CONSUMER) {
            facts.consumer = peer->entry.id;
            yk_arrival_check(&facts, local->list[i].user, cause, sizeof cause);
        }
    }
    if (stream_fault(&facts) != NULL) {
        yk_print_error("%s: %s; run \"yoke why %s%s\" for details", facts.consumer.text,
                       stream_fault(&facts), facts.consumer.text, yk_access_options(options));
    }
}

static bool list(struct yk_context *context, const struct yk_options *options,
                 struct yk_local *local, struct yk_refusal *why)
{
    yk_time duration;

    yk_local_learn(local, context);
    duration = listening_time(options, context, local);
    if (duration > 0 && !listen_for(context, duration, why)) {
        if (local->agents == 0) {
            return false;
        }
        yk_print_error("%s", why->text); /* the list still shows what the agents know */
    }
    yk_local_learn_after_silence(local, context);
    yk_local_print_isolation(local, context);
    if (!print_roster(context, local, options->json, why)) {
        return false;
    }
    if (!options->json) {
        yk_local_print_versions(local, stdout);
        fflush(stdout);
    }
    yk_local_print_beyond_nodes(local, context);
    if (!options->json) {
        print_missing_stream(context, options, local);
    }
    return true;
}

static int run_list(const struct yk_options *options)
{
    struct yk_refusal why = {.exit = YK_EXIT_OK};
    struct yk_local local = {.agents = 0};
    struct yk_context *context = yk_context_open(options, &why);
    int status = YK_EXIT_OK;

    if (context == NULL || !list(context, options, &local, &why)) {
        yk_print_error("%s", why.text);
        status = why.exit;
    }
    if (context != NULL) {
        yk_context_close(context);
    }
    return status;
}

const struct yk_verb yk_verb_list = {
    .name = "list",
    .words = "",
    .takes = YK_TAKES_SITE | YK_TAKES_JSON | YK_TAKES_FOR,
    .summary = "list nodes and their state",
    .about = "Lists all nodes with their state, their source and any faults. If an agent is\n"
             "running on this host, the result is immediate (one second if its stream is\n"
             "missing). Otherwise, or with --for, the command listens on the network. Only\n"
             "an agent knows offline nodes. If no nodes are found, the list is empty and a\n"
             "hint is printed to standard error.\n"
             "\n"
             "ADDRESS is the agent's host, and DEVICE the appliance that it controls. RELEASE\n"
             "is shown if the nodes differ in it; older agents state none. The list\n"
             "ends with one line per problem: the node to check and the screens that it\n"
             "affects. A TV that was switched off is marked, but not counted as a problem.\n"
             "An offline screen has a line for a switch that it will get when it returns.\n",
    .exit_statuses = "  0   success, even if no nodes were found\n"
                     "  64  invalid command line\n"
                     "  70  internal error, or cannot write to standard output\n"
                     "  77  a configuration or key file has unsafe permissions or ownership\n"
                     "  78  configuration, key or network error\n",
    .run = run_list,
};

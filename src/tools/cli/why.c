/* why: checks each step from a pairing to its picture and shows where it fails. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/arrival.h"
#include "cli/context.h"
#include "cli/explain.h"
#include "cli/local.h"
#include "cli/names.h"
#include "cli/next_key.h"
#include "cli/ping_loop.h"
#include "cli/site_check.h"
#include "cli/writer.h"
#include "command/access.h"
#include "command/print.h"
#include "command/verbs.h"
#include "diagnosis/path.h"

#define REQUESTS 5 /* to a node that is not heard */

/* The state of one run; `facts` points into it. */
struct run {
    bool is_exact; /* the word is exactly the id or name of a known node */
    bool may_send;
    struct yk_context *context;
    struct yk_transmitter transmitter;
    struct yk_check ping;
    struct yk_local local;
    struct yk_path_facts facts;
    uid_t player; /* the user as whom the consumer's player runs; YK_ANY_USER: unknown */
    char cause[256];
    struct yk_findings findings;
    struct yk_path_checks checks;
};

/* True when the node has announced itself to this tool. Anybody can send its old announcements
 * again, which end with its next one. */
static bool has_announced(const struct run *run, const struct yk_peer *peer)
{
    return peer != NULL && peer->last_ann >= run->context->joined &&
           peer->clock_ahead_ms >= -YK_CLOCK_DELAY_MS;
}

/* True when consumer and producer have both announced themselves: no other node has to be waited
 * for. */
static bool received_both(const struct run *run)
{
    const struct yk_peers *peers = &run->context->observer->site.peers;
    const struct yk_peer *consumer = yk_peers_find(peers, &run->facts.consumer);

    return has_announced(run, consumer) &&
           (consumer->pairing.producer.size == 0 ||
            has_announced(run, yk_peers_find(peers, &consumer->pairing.producer)));
}

/* A problem may affect other screens, so all nodes are needed to count them, or to check a wall
 * or find a desk's input node. */
static bool knows_enough(const struct run *run)
{
    return run->is_exact && received_both(run) && run->context->is_complete;
}

/* Finds the node that `word` means: an id, known or not, or a name that exactly one node has.
 * Returns false while no node has this name. */
static bool settle(struct run *run, const char *word)
{
    struct yk_names found;

    yk_names_find_screen_or_source(&run->context->observer->site.peers, word, &found);
    run->is_exact =
        (found.match == YK_MATCH_ID || found.match == YK_MATCH_NAME) && !found.is_inexact;
    run->facts.consumer = (struct yk_id){0};
    if (found.match == YK_MATCH_ID || found.match == YK_MATCH_NAME) {
        run->facts.consumer = found.nodes[0];
        return true;
    }
    return found.match != YK_MATCH_AMBIGUOUS &&
           yk_id_parse(&run->facts.consumer, yk_slice_of(word));
}

/* True while the step "hears" is still to be done, and can be. */
static bool is_ping_due(const struct run *run)
{
    return run->may_send && run->facts.ping == NULL &&
           yk_peers_is_live(&run->facts.site->peers, &run->facts.consumer);
}

static void ping_node(struct run *run)
{
    struct yk_ping ping = {.node = run->facts.consumer};
    const struct yk_id *source =
        &yk_peers_find(&run->facts.site->peers, &ping.node)->pairing.producer;

    if (source->size > 0 && !received_both(run)) { /* saves the wait for its next announcement */
        yk_transmitter_send_request(&run->transmitter, source, nullptr);
    }
    yk_ping_loop(&run->transmitter, &ping, 1);
    run->ping = yk_ping_check(&ping, run->facts.key);
    run->facts.ping = &run->ping;
}

/* Without a local agent, a node would count as offline if its one announcement was lost. If no
 * frame could be verified, a request would only be dropped, and put an error in the node's status. */
static void wait_for_node(struct run *run, struct yk_id node)
{
    const char *word = node.text;
    yk_time next;

    if (!run->may_send ||
        (run->context->accepted == 0 && run->facts.site->receiver.drops[YK_DROP_AUTH] > 0)) {
        return;
    }
    run->transmitter.asks_left = REQUESTS;
    while ((next = yk_transmitter_ask(&run->transmitter, &word, 1, YK_TIME_NEVER)) !=
           YK_TIME_NEVER) {
        yk_context_listen_until(run->context, next);
    }
}

static bool listen_for(struct run *run, const char *word, struct yk_refusal *why)
{
    const struct yk_peer *consumer;
    yk_time until;

    if (!yk_context_join(run->context, why)) {
        return false;
    }
    until = run->context->joined + YK_LISTEN_TIME;
    settle(run, word);
    while (yk_now() < until && !knows_enough(run)) {
        if (run->is_exact && is_ping_due(run)) {
            ping_node(run);
        } else {
            yk_context_listen(run->context, until, NULL, NULL);
        }
        if (!run->is_exact) {
            settle(run, word);
        }
    }
    wait_for_node(run, run->facts.consumer);
    if (!run->is_exact) {
        settle(run, word);
    }
    if (is_ping_due(run)) {
        ping_node(run);
    }
    yk_peers_expire_all(&run->context->observer->site.peers, yk_now());
    if ((consumer = yk_peers_find(&run->facts.site->peers, &run->facts.consumer)) != NULL) {
        wait_for_node(run, consumer->pairing.producer);
    }
    return true;
}

/* Adds the problems of this host that its agents report, those of the consumer's own agent
 * first: agents have listened for longer than this tool. */
static void add_local_findings(struct run *run)
{
    const struct yk_local_agent *agent = run->local.agents > 0 ? &run->local.list[0] : NULL;

    /* also those of an agent that hangs and is not in the list */
    yk_local_findings_of(&run->local, &run->facts.consumer, &run->findings);
    run->facts.is_here =
        run->findings.count > 0 ||
        yk_is_on_this_host(yk_peers_find(&run->facts.site->peers, &run->facts.consumer));
    run->player = YK_ANY_USER;
    for (unsigned i = 0; i < run->local.agents; i++) {
        if (yk_id_equal(&run->local.list[i].id, &run->facts.consumer)) {
            agent = &run->local.list[i];
            run->facts.is_here = true;
            run->facts.retry_ms = agent->retry_ms;
            run->facts.querier = agent->querier;
            run->facts.stream = agent->stream;
            run->player = agent->user;
        }
    }
    if (run->findings.count > 0) {
        return;
    }
    if (agent != NULL) {
        yk_local_findings_of(&run->local, &agent->id, &run->findings);
    } else {
        yk_context_diagnose(run->context, &run->findings);
    }
}

static int unknown_word(const struct run *run, const char *word)
{
    const struct yk_peers *peers = &run->context->observer->site.peers;
    char name[YK_NAME_BYTES_MAX + 1];
    struct yk_names found;
    struct yk_id near;

    if (peers->table.count == 0) {
        yk_print_error("no nodes found");
        yk_local_print_findings(&run->local, run->context);
        yk_context_explain_silence(run->context);
        return YK_EXIT_UNANSWERED;
    }
    yk_names_find_screen_or_source(peers, word, &found);
    if (found.match == YK_MATCH_AMBIGUOUS) {
        yk_explain_ambiguous(word, &found);
    } else if (yk_names_nearest(peers, word, YK_ROLE_CONSUMER, &near, name)) {
        yk_print_error("\"%s\": no node with this ID or name; did you mean %s?", word, name);
    } else {
        yk_print_error("\"%s\": no node with this ID or name; see yoke list", word);
    }
    if (found.match != YK_MATCH_AMBIGUOUS) {
        yk_explain_wall_names(peers);
    }
    return YK_EXIT_USAGE;
}

/* True when no node announces itself and no frame with this id was received. */
static bool nobody_answers(const struct run *run)
{
    const struct yk_site *site = &run->context->observer->site;

    return site->peers.table.count == 0 &&
           yk_site_refused(site, &run->facts.consumer, yk_now()) == NULL;
}

/* A source that is not heard may belong to an agent of this host, which knows why. */
static void print_source_findings(const struct run *run)
{
    const struct yk_peers *peers = &run->facts.site->peers;
    const struct yk_node_verdict *verdict = &run->checks.verdict;
    struct yk_findings findings;

    if (!verdict->is_inherited || yk_peers_is_live(peers, &verdict->node)) {
        return;
    }
    yk_local_findings_of(&run->local, &verdict->node, &findings);
    fflush(stdout);
    for (size_t i = 0; i < findings.count; i++) {
        if (findings.list[i].cause == YK_CAUSE_AGENT) {
            yk_print_error("agent %s: %s", verdict->node.text, findings.list[i].text);
        }
    }
}

/* No announcement has the output of a user's program, but an agent of this host does. */
static void add_last_line(struct run *run)
{
    const struct yk_id *node = &run->checks.verdict.node;
    const char *line = yk_local_last_line_of(&run->local, node);
    struct yk_check *failed = &run->checks.checks[run->checks.count - 1];

    if (failed->verdict == YK_CHECK_BROKEN && line[0] != '\0') {
        yk_append(failed->text, sizeof failed->text, "; ", "%s's command printed \"%s\"",
                  node->text, line);
    }
}

static int walk(struct run *run, const struct yk_options *options, struct yk_refusal *why)
{
    struct yk_problems problems = {0};
    bool whole;

    yk_local_learn(&run->local, run->context);
    if (!listen_for(run, options->words[0], why)) {
        yk_print_error("%s", why->text);
        return (int)why->exit;
    }
    yk_local_learn_after_silence(&run->local, run->context);
    if (run->facts.consumer.size == 0) {
        yk_local_print_isolation(&run->local, run->context);
        return unknown_word(run, options->words[0]);
    }
    if (nobody_answers(run)) {
        yk_print_error("no nodes found");
        yk_local_print_findings(&run->local, run->context); /* of an agent that hangs */
        yk_context_explain_silence(run->context);
        return YK_EXIT_UNANSWERED;
    }
    add_local_findings(run);
    if (run->facts.is_here) {
        yk_arrival_check(&run->facts, run->player, run->cause, sizeof run->cause);
    }
    run->facts.newest = yk_observer_version(run->context->observer, &run->facts.consumer, NULL);
    run->facts.waiting = yk_observer_waiting(run->context->observer, &run->facts.consumer);
    run->facts.now = yk_now();
    whole = yk_path_check(&run->checks, &run->facts);
    add_last_line(run);
    /* A host with a problem of its own cannot judge the others. */
    if (!run->checks.is_host_at_fault && !yk_problems_find(&problems, &run->facts.site->peers)) {
        yk_print_error("out of memory");
        return YK_EXIT_INTERNAL;
    }
    yk_writer(options->json)->checks(stdout, &run->facts.consumer, &run->checks, &problems);
    yk_problems_free(&problems);
    print_source_findings(run);
    return whole ? YK_EXIT_OK : YK_EXIT_NO;
}

static int run_why(const struct yk_options *options)
{
    struct yk_refusal why = {.exit = YK_EXIT_OK};
    struct run *run = calloc(1, sizeof *run);
    int status;

    if (run == NULL) {
        yk_print_error("out of memory");
        return YK_EXIT_INTERNAL;
    }
    if ((options->word_count > 0 && !yk_names_check(options->words[0], &why)) ||
        (run->context = yk_context_open(options, &why)) == NULL) {
        yk_print_error("%s", why.text);
        free(run);
        return (int)why.exit;
    }
    run->facts = (struct yk_path_facts){.site = &run->context->observer->site,
                                        .host = &run->findings,
                                        .key = run->context->access.auth.key.fingerprint,
                                        .network = yk_context_network(run->context),
                                        .options = yk_access_options(options),
                                        .retry_ms = -1,
                                        .arrival = YK_ARRIVAL_ELSEWHERE};
    run->may_send = !options->no_send;
    if (!yk_transmitter_init(&run->transmitter, run->context, &why)) {
        yk_print_error("%s", why.text);
        status = (int)why.exit;
    } else if (options->next_key) {
        status = yk_next_key_check(&run->transmitter, &run->local, options->json);
    } else if (options->word_count == 0) {
        status = yk_site_check(&run->transmitter, &run->local, options);
    } else {
        status = walk(run, options, &why);
    }
    yk_context_close(run->context);
    free(run);
    return status;
}

const struct yk_verb yk_verb_why = {
    .name = "why",
    .words = "[SCREEN]",
    .needs_none = true,
    .word_values = {YK_VALUE_CONSUMER},
    .takes = YK_TAKES_SITE | YK_TAKES_JSON | YK_TAKES_WHY,
    .summary = "diagnose a screen that has no picture, or the whole site",
    .about = "Checks each step from the pairing to the picture: the screen's connection, key\n"
             "and clock; the saved pairing; the source's state, kind and media; the driver;\n"
             "and stream reception. Stops at the first failed check and suggests what to run\n"
             "next. It also names the node to check, counts the screens that it affects, and\n"
             "says if the TV is off, muted, showing its fallback or in an incomplete wall.\n"
             "\n"
             "Given a source instead, it checks the source's connection, input and media, and\n"
             "counts the screens that are paired with it. For a desk, it also says which\n"
             "computer has the keyboard.\n"
             "\n"
             "Checks that cannot run on this host are marked \"?\". Run the command on the\n"
             "screen's host for the most complete result. It queries local agents and listens\n"
             "for up to 2.6 s.\n"
             "\n"
             "It also transmits: the step \"hears\" asks the node to announce itself, to prove\n"
             "that the node hears this host. That changes nothing. It takes a moment, or\n"
             "about 5 s if the node never answers.\n"
             "\n"
             "Without SCREEN, it checks the whole site: which nodes are faulty, and which do\n"
             "not hear this host. It prints only what needs attention, and a summary. Only a\n"
             "host with an agent knows offline nodes.\n"
             "\n"
             "--next-key does only the step \"hears\", for all nodes, and signs with\n"
             "psk_file_next. It verifies round 1 of a key rotation; see\n"
             "docs/operate/key-rotation.md.\n",
    .exit_statuses = "  0   no check failed\n"
                     "  1   a check failed\n"
                     "  64  invalid command line, or no node or several have this name\n"
                     "  69  no nodes were found, or without SCREEN, some could not be checked\n"
                     "  70  internal error, or cannot write to standard output\n"
                     "  77  a configuration or key file has unsafe permissions or ownership\n"
                     "  78  configuration, key or network error\n",
    .run = run_why,
};

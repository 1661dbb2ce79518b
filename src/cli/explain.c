#include "cli/explain.h"

#include <string.h>

#include "command/print.h"
#include "diagnosis/trouble.h"

/* Counts the live nodes: those that can keep an intent for a consumer that is absent. */
static unsigned count_live(const struct yk_request *operation)
{
    return operation->observer->site.peers.live_count;
}

/* Returns true and fills `out` (YK_LABEL_MAX bytes) when a node of the right role has a similar
 * id or name. */
static bool find_nearest(const struct yk_request *operation, const struct yk_endpoint_arg *end,
                         char *out)
{
    char name[YK_NAME_BYTES_MAX + 1];
    const struct yk_peers *peers = &operation->observer->site.peers;
    struct yk_id id;

    if (end->found.match != YK_MATCH_NONE ||
        !yk_names_nearest(peers, end->word, end->role, &id, name)) {
        return false;
    }
    yk_label(out, peers, &id);
    return true;
}

void yk_explain_unknown(struct yk_context *context, const char *word, enum yk_role role)
{
    const struct yk_peers *peers = &context->observer->site.peers;
    char name[YK_NAME_BYTES_MAX + 1], label[YK_LABEL_MAX];
    struct yk_id id;

    if (yk_names_nearest(peers, word, role, &id, name)) {
        yk_print_error("\"%s\": nobody heard has this id or name; did you mean %s?", word,
                       yk_label(label, peers, &id));
    } else if (peers->live_count > 0) {
        yk_print_error("\"%s\": nobody heard has this id or name; yoke list shows who is heard",
                       word);
    } else {
        yk_print_error(
            "\"%s\": no node id, and nobody is heard who could have this name; give an id", word);
        yk_context_explain_silence(context);
    }
}

void yk_explain_ambiguous(const char *word, const struct yk_names *found)
{
    char list[YK_NAMES_LISTED_MAX * (YK_ID_MAX + 2) + 8] = "";
    size_t listed = found->count < YK_NAMES_LISTED_MAX ? found->count : YK_NAMES_LISTED_MAX;

    for (size_t i = 0; i < listed; i++) {
        yk_append(list, sizeof list, ", ", "%s", found->nodes[i].text);
    }
    if (listed < found->count) {
        yk_append(list, sizeof list, ", ", "...");
    }
    yk_print_error("\"%s\": %zu nodes have this name: %s; give the id of the one you mean", word,
                   found->count, list);
}

static void explain_no_producer(const struct yk_request *operation, struct yk_context *context)
{
    char near[YK_LABEL_MAX];
    const char *word = operation->producer.word;

    if (find_nearest(operation, &operation->producer, near)) {
        yk_print_error("%s: nobody knows this producer, and nothing was sent; did you mean %s? "
                       "(--blind pairs all the same)",
                       word, near);
    } else {
        yk_print_error("%s: nobody knows this producer, and nothing was sent; yoke list shows who "
                       "is known, and --blind pairs all the same",
                       word);
    }
    if (count_live(operation) == 0) {
        yk_context_explain_silence(context);
    }
}

/* Usually the two arguments were swapped; then the correct command can be printed whole. */
static void explain_role(const struct yk_request *operation)
{
    const struct yk_endpoint_arg *end = operation->wrong_endpoint;
    const struct yk_peers *peers = &operation->observer->site.peers;
    const struct yk_peer *first = yk_peers_find(peers, &operation->consumer.id);
    const struct yk_peer *second = yk_peers_find(peers, &operation->producer.id);
    char label[YK_LABEL_MAX];

    yk_label(label, peers, &end->id);
    if (operation->options.is_listed && operation->options.op == YK_OP_PAIR) {
        yk_print_error("%s: a %s; name the consumers first and one producer last (yoke list)",
                       label, end->role == YK_ROLE_CONSUMER ? "producer" : "consumer");
    } else if (operation->options.op == YK_OP_UNPAIR) {
        yk_print_error(
            "%s: a producer, which has no pairing of its own; name the consumer that shows it "
            "(yoke list)",
            label);
    } else if (first != NULL && first->role == YK_ROLE_PRODUCER &&
               (second == NULL || second->role == YK_ROLE_CONSUMER)) {
        yk_print_error("%s: a producer, and the consumer comes first; try: yoke pair %s %s", label,
                       operation->producer.id.text, operation->consumer.id.text);
    } else if (end->role == YK_ROLE_CONSUMER) {
        yk_print_error("%s: a producer, and so is %s; name the consumer first (yoke list)", label,
                       operation->producer.id.text);
    } else {
        yk_print_error(
            "%s: a consumer, which has nothing to show; name a producer second (yoke list)", label);
    }
}

static void explain_usage_error(const struct yk_request *operation, struct yk_context *context)
{
    switch (operation->usage_error) {
    case YK_USAGE_ERROR_UNKNOWN:
        yk_explain_unknown(context, operation->wrong_endpoint->word,
                           operation->wrong_endpoint->role);
        break;
    case YK_USAGE_ERROR_AMBIGUOUS:
        yk_explain_ambiguous(operation->wrong_endpoint->word, &operation->wrong_endpoint->found);
        break;
    case YK_USAGE_ERROR_NO_PRODUCER:
        explain_no_producer(operation, context);
        break;
    case YK_USAGE_ERROR_ROLE:
        explain_role(operation);
        break;
    case YK_USAGE_ERROR_SELF:
        yk_print_error("%s: a consumer cannot be paired with itself; name the producer second",
                       operation->consumer.id.text);
        break;
    case YK_USAGE_ERROR_NONE:
        break;
    }
}

static void explain_superseded(const struct yk_request *operation, const char *consumer)
{
    struct yk_id sender;
    const struct yk_version *superseded_by = &operation->superseded_by;

    yk_observer_version(operation->observer, &operation->consumer.id, &sender);
    if (superseded_by->n == 0 && operation->version_guessed) {
        yk_print_error(
            "%s: it has a newer pairing than we could know: it answered, but none of its "
            "announcements came through; run this again, with a longer --timeout",
            consumer);
        return;
    }
    if (superseded_by->n == 0) {
        yk_print_error(
            "%s: a newer pairing governs it; look at yoke list, and run this again if yours is "
            "the one that should hold",
            consumer);
        return;
    }
    yk_print_error(
        "%s: switched meanwhile by %s (version %llu%s%s); look at yoke list, and run this again "
        "if yours is the one that should hold",
        consumer, superseded_by->author.text, (unsigned long long)superseded_by->n,
        sender.size > 0 ? ", heard from " : "", sender.text);
}

static void explain_refusal(const struct yk_request *operation, const char *consumer)
{
    const struct yk_peers *peers = &operation->observer->site.peers;
    const struct yk_peer *peer = yk_peers_find(peers, &operation->consumer.id);
    char producer[YK_LABEL_MAX];

    yk_label(producer, peers, &operation->producer.id);
    switch (operation->reason) {
    case YK_REASON_SUPERSEDED:
        explain_superseded(operation, consumer);
        break;
    case YK_REASON_KIND_MISMATCH:
        yk_print_error("%s: %s is of another kind; pair it with a producer of kind %s (yoke list)",
                       consumer, producer, peer != NULL ? yk_kind_name(peer->kind) : "its own");
        break;
    case YK_REASON_SELF_PAIR:
        yk_print_error("%s: it cannot show itself; name a producer (yoke list)", consumer);
        break;
    case YK_REASON_UNKNOWN_PRODUCER:
        yk_print_error(
            "%s: it does not accept %s as a node id; give the producer's id as yoke list shows it",
            consumer, producer);
        break;
    case YK_REASON_DRIVER_ERROR:
        yk_print_error(
            "%s: its driver refused; its log says why, and the pairing it had still holds",
            consumer);
        break;
    case YK_REASON_APPLIED:
    case YK_REASON_NONE:
    case YK_REASON_END:
        yk_print_error("%s: it refused without saying why; its log may", consumer);
        break;
    }
}

/* The consumer does not announce itself: prints what becomes of the intent that was sent
 * (docs/protocol.md#tools), and what to do. */
static void explain_absent(const struct yk_request *operation, struct yk_context *context,
                           const char *consumer)
{
    char label[YK_LABEL_MAX], next[YK_LABEL_MAX + 64];
    unsigned count = count_live(operation);

    if (find_nearest(operation, &operation->consumer, label)) {
        snprintf(next, sizeof next, "did you mean %s?", label);
    } else if (count == 0) {
        snprintf(next, sizeof next, "nobody else is heard who would keep it");
    } else if (operation->version_guessed) {
        snprintf(next, sizeof next, "switch it on and run this again");
    } else {
        snprintf(next, sizeof next, "the nodes heard (%u) keep it for 24 h", count);
    }
    yk_print_error("%s: not heard; sent as version %llu, %s; %s", consumer,
                   (unsigned long long)operation->intent.version.n,
                   operation->version_guessed
                       ? "a guess, which loses to any earlier pairing"
                       : "above the last one known, so it applies when it appears",
                   next);
    if (count == 0) {
        yk_context_explain_silence(context);
    }
}

static void explain_unanswered(const struct yk_request *operation, struct yk_context *context,
                               const char *consumer, int send_error)
{
    const struct yk_peer *peer =
        yk_peers_find(&operation->observer->site.peers, &operation->consumer.id);
    char age[32];

    if (send_error != 0) {
        yk_print_error("sending at %s: %s; check cable and --interface",
                       yk_context_network(context), strerror(send_error));
    } else if (peer == NULL || peer->presence != YK_PRESENCE_LIVE) {
        explain_absent(operation, context, consumer);
    } else if (context->accepted == 0) {
        yk_print_error("%s: an agent of this host receives it, and this command received nothing; "
                       "it may have been "
                       "saved",
                       consumer);
        yk_context_explain_silence(context);
    } else {
        yk_print_error(
            "%s: last heard %s ago, and it did not answer: it went off just now (then it "
            "applies when it appears), or it cannot save (its log says so), or our frames do "
            "not reach it; try again, with a longer --timeout",
            consumer, yk_duration(age, operation->ended - peer->last_ann));
    }
}

static void explain_not_reached(const struct yk_request *operation, const char *consumer)
{
    const struct yk_peers *peers = &operation->observer->site.peers;
    const struct yk_peer *peer = yk_peers_find(peers, &operation->consumer.id);
    char reason[YK_TROUBLE_MAX];

    if (operation->superseded_by.n > 0) {
        explain_superseded(operation, consumer);
    } else if (peer != NULL &&
               yk_trouble_of(reason, &operation->observer->site, peer, operation->ended)) {
        yk_print_error(
            "%s: saved, but %s: %s; it goes on trying by itself, yoke list shows how it is",
            consumer, yk_presence_name(peer), reason);
    } else {
        yk_print_error("%s: saved, but nothing was heard of it since; yoke list shows how it is",
                       consumer);
    }
}

void yk_explain_absent_producer(const struct yk_request *operation)
{
    const struct yk_peers *peers = &operation->observer->site.peers;
    char label[YK_LABEL_MAX], near[YK_LABEL_MAX];
    bool found = find_nearest(operation, &operation->producer, near);

    yk_print_error("%s: not heard; the pairing will be pending until it is%s%s%s",
                   yk_label(label, peers, &operation->producer.id), found ? "; did you mean " : "",
                   found ? near : "", found ? "?" : "");
}

void yk_explain_failed_producer(const struct yk_request *operation)
{
    const struct yk_site *site = &operation->observer->site;
    const struct yk_peer *consumer = yk_peers_find(&site->peers, &operation->consumer.id);
    struct yk_node_verdict verdict =
        yk_verdict_from_source(yk_peers_find(&site->peers, &operation->producer.id));
    char reason[YK_TROUBLE_MAX];

    /* yk_explain_absent_producer reports one that is offline. */
    if (consumer != NULL && verdict.fault != YK_FAULT_SOURCE_OFFLINE &&
        yk_verdict_text(reason, site, consumer, &verdict, operation->ended)) {
        yk_print_error("%s", reason);
    }
}

void yk_explain(const struct yk_request *operation, struct yk_context *context, int send_error)
{
    char consumer[YK_LABEL_MAX];

    yk_label(consumer, &operation->observer->site.peers, &operation->consumer.id);
    switch (operation->outcome) {
    case YK_OUTCOME_USAGE_ERROR:
        explain_usage_error(operation, context);
        break;
    case YK_OUTCOME_REFUSED:
        explain_refusal(operation, consumer);
        break;
    case YK_OUTCOME_UNANSWERED:
        explain_unanswered(operation, context, consumer, send_error);
        break;
    case YK_OUTCOME_NOT_ACTIVE:
    case YK_OUTCOME_NOT_IDLE:
        explain_not_reached(operation, consumer);
        break;
    case YK_OUTCOME_EXHAUSTED:
        yk_print_error(
            "%s: its version counter is at its end (%lld), nothing newer can be written; give "
            "it another id and a fresh state (yoke agent --commission)",
            consumer, (long long)YK_INT_MAX);
        break;
    case YK_OUTCOME_NONE:
    case YK_OUTCOME_APPLIED:
    case YK_OUTCOME_ACTIVE:
    case YK_OUTCOME_IDLE:
        break;
    }
}

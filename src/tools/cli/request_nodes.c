/* The first phase of a request: finds the nodes that its arguments mean. */
#include "cli/request_internal.h"

void yk_request_refuse_usage(struct yk_request *operation, enum yk_usage_error usage_error,
                             const struct yk_endpoint_arg *wrong_endpoint, yk_time now)
{
    operation->usage_error = usage_error;
    operation->wrong_endpoint = wrong_endpoint;
    yk_request_finish(operation, YK_OUTCOME_USAGE_ERROR, now);
}

/* True when a consumer is paired with this id: then it is a producer's. `shown`: only one that
 * shows it counts. */
static bool is_paired(const struct yk_peers *peers, const struct yk_id *producer, bool shown)
{
    const struct yk_peer *peer = NULL;

    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        if ((!shown || peer->state == YK_STATE_ACTIVE) &&
            yk_id_equal(&peer->pairing.producer, producer)) {
            return true;
        }
    }
    return false;
}

/* No known node has this word as its id or name. It may be the name of a node that announces itself
 * later, so it is used as an id only at the last chance, or if a consumer shows the producer of
 * this id. A producer that nobody knows is still starting or a typing error, so it is waited for. */
static void settle_unheard(struct yk_request *operation, struct yk_endpoint_arg *end,
                           bool last_chance, yk_time now)
{
    const struct yk_peers *peers = &operation->observer->site.peers;
    bool is_awaited =
        end->role == YK_ROLE_PRODUCER && !operation->options.is_blind && now < operation->deadline;

    if (!yk_id_parse(&end->id, yk_slice_of(end->word))) {
        if (last_chance && !is_awaited) {
            yk_request_refuse_usage(operation, YK_USAGE_ERROR_UNKNOWN, end, now);
        }
    } else if (end->role == YK_ROLE_CONSUMER) {
        end->settled = last_chance;
    } else if (is_paired(peers, &end->id, true)) {
        end->settled = true;
    } else if (last_chance) {
        end->settled = operation->options.is_blind || is_paired(peers, &end->id, false);
        if (!end->settled && !is_awaited) {
            yk_request_refuse_usage(operation, YK_USAGE_ERROR_NO_PRODUCER, end, now);
        }
    }
}

/* Finds the node that an argument means. Returns false when it is not known yet, or never will
 * be: then the request has ended. */
static bool settle(struct yk_request *operation, struct yk_endpoint_arg *end, bool last_chance,
                   yk_time now)
{
    if (end->settled) {
        return true;
    }
    yk_names_find_as(&operation->observer->site.peers, end->word, end->role, &end->found);
    switch (end->found.match) {
    case YK_MATCH_ID:
        end->settled = true;
        break;
    case YK_MATCH_NAME:
        /* A second node may have the same name until all nodes had the time to announce
         * themselves. */
        end->settled = last_chance;
        break;
    case YK_MATCH_AMBIGUOUS:
        if (last_chance) {
            yk_request_refuse_usage(operation, YK_USAGE_ERROR_AMBIGUOUS, end, now);
        }
        return false;
    case YK_MATCH_NONE:
        settle_unheard(operation, end, last_chance, now);
        return end->settled;
    }
    end->id = end->found.nodes[0];
    return end->settled;
}

static bool has_other_role(const struct yk_request *operation, const struct yk_endpoint_arg *end)
{
    const struct yk_peer *peer = yk_peers_find(&operation->observer->site.peers, &end->id);
    /* A forgotten source makes the last screen the source, which would darken the others. */
    bool trusts_memory = end->role == YK_ROLE_PRODUCER && !operation->options.is_blind;

    return peer != NULL && (peer->presence == YK_PRESENCE_LIVE || trusts_memory) &&
           peer->role != end->role;
}

bool yk_request_is_last_chance(const struct yk_request *operation, yk_time now)
{
    return operation->options.is_complete || now >= operation->learn_until;
}

/* True when nothing tells yet whether the screen can decode what the producer sends: neither its
 * announcement, nor a screen of the same kind that shows it. */
static bool is_format_open(const struct yk_request *operation)
{
    const struct yk_peers *peers = &operation->observer->site.peers;
    const struct yk_peer *consumer = yk_peers_find(peers, &operation->consumer.id), *peer = NULL;

    if (consumer == NULL || consumer->kind == YK_KIND_USB ||
        yk_peers_find(peers, &operation->producer.id) != NULL) {
        return false;
    }
    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        if (peer->state == YK_STATE_ACTIVE && peer->traits.decodes == consumer->traits.decodes &&
            yk_id_equal(&peer->pairing.producer, &operation->producer.id)) {
            return false;
        }
    }
    return true;
}

/* A screen that is offline stops a whole wall, so it gets the time to announce itself once more. */
static bool awaits_screen(const struct yk_request *operation)
{
    return yk_tile_is_set(operation->options.tile) && !operation->options.is_blind &&
           !operation->has_listened &&
           !yk_peers_is_live(&operation->observer->site.peers, &operation->consumer.id);
}

void yk_request_learn(struct yk_request *operation, yk_time now)
{
    bool last_chance = yk_request_is_last_chance(operation, now);
    struct yk_endpoint_arg *consumer = &operation->consumer;
    struct yk_endpoint_arg *producer = &operation->producer;
    bool is_pair = operation->options.op == YK_OP_PAIR;

    operation->has_listened = now >= operation->learn_until;
    /* Checks both arguments, so that an error in either is reported at once. */
    bool settled = settle(operation, consumer, last_chance, now);

    if (is_pair && operation->phase == YK_PHASE_LEARN) {
        settled = settle(operation, producer, last_chance, now) && settled;
    }
    if (!settled || operation->phase != YK_PHASE_LEARN || awaits_screen(operation) ||
        (is_pair && !last_chance && is_format_open(operation))) {
        return;
    }
    if (is_pair && yk_id_equal(&consumer->id, &producer->id)) {
        yk_request_refuse_usage(operation, YK_USAGE_ERROR_SELF, NULL, now);
        return;
    }
    if (has_other_role(operation, consumer)) {
        yk_request_refuse_usage(operation, YK_USAGE_ERROR_ROLE, consumer, now);
        return;
    }
    if (is_pair && has_other_role(operation, producer)) {
        yk_request_refuse_usage(operation, YK_USAGE_ERROR_ROLE, producer, now);
        return;
    }
    operation->intent.op = operation->options.op;
    operation->intent.consumer = consumer->id;
    operation->intent.producer = producer->id;
    operation->phase = YK_PHASE_READY;
}

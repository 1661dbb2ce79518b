#include "cli/request.h"

#include <string.h>

#include "core/site/resend.h"
#include "diagnosis/decoding.h"

static void report_progress(struct yk_request *operation, enum yk_progress_step what)
{
    operation->progress_bits |= 1u << what;
}

static void finish(struct yk_request *operation, enum yk_outcome outcome, yk_time now)
{
    operation->phase = YK_PHASE_OVER;
    operation->outcome = outcome;
    operation->ended = now;
}

static void refuse_usage(struct yk_request *operation, enum yk_usage_error usage_error,
                         const struct yk_endpoint_arg *wrong_endpoint, yk_time now)
{
    operation->usage_error = usage_error;
    operation->wrong_endpoint = wrong_endpoint;
    finish(operation, YK_OUTCOME_USAGE_ERROR, now);
}

static void refuse(struct yk_request *operation, enum yk_reason reason, yk_time now)
{
    operation->reason = reason;
    finish(operation, YK_OUTCOME_REFUSED, now);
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

/* How long an unknown producer is listened for. A host that knows every node may have missed one
 * that started just now; another one may have lost the only announcement that it could hear. */
static yk_time search_until(const struct yk_request *operation)
{
    return operation->options.is_complete ? operation->learn_until : operation->deadline;
}

/* No known node has this word as its id or name. It may be the name of a node that announces itself
 * later, so it is used as an id only at the last chance, or if a consumer shows the producer of
 * this id. A producer that nobody knows is probably a typing error. */
static void settle_unheard(struct yk_request *operation, struct yk_endpoint_arg *end,
                           bool last_chance, yk_time now)
{
    const struct yk_peers *peers = &operation->observer->site.peers;

    if (!yk_id_parse(&end->id, yk_slice_of(end->word))) {
        if (last_chance) {
            refuse_usage(operation, YK_USAGE_ERROR_UNKNOWN, end, now);
        }
    } else if (end->role == YK_ROLE_CONSUMER) {
        end->settled = last_chance;
    } else if (is_paired(peers, &end->id, true)) {
        end->settled = true;
    } else if (last_chance) {
        end->settled = operation->options.is_blind || is_paired(peers, &end->id, false);
        if (!end->settled && now >= search_until(operation)) {
            refuse_usage(operation, YK_USAGE_ERROR_NO_PRODUCER, end, now);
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
            refuse_usage(operation, YK_USAGE_ERROR_AMBIGUOUS, end, now);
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

    return peer != NULL && peer->presence == YK_PRESENCE_LIVE && peer->role != end->role;
}

/* Writes a new intent with a version above the highest one known. */
static void author(struct yk_request *operation, yk_time now)
{
    uint64_t n = yk_observer_version(operation->observer, &operation->consumer.id, NULL).n;
    const struct yk_peer *peer =
        yk_peers_find(&operation->observer->site.peers, &operation->consumer.id);

    operation->version_guessed = n == 0 && peer == NULL;
    operation->has_clock = peer != NULL && peer->has_clock;
    operation->clock_ahead_ms = operation->has_clock ? peer->clock_ahead_ms : 0;
    if (n >= YK_INT_MAX) {
        finish(operation, YK_OUTCOME_EXHAUSTED, now);
        return;
    }
    operation->intent.version.n = n + 1;
    operation->intent.version.author = operation->options.authors[operation->authored++];
    operation->phase = YK_PHASE_SEND;
    operation->retry = YK_RESEND_MIN;
    operation->next_send = now;
}

static void note_state(struct yk_request *operation, enum yk_state state, bool has_err,
                       struct yk_slice err)
{
    operation->consumer_heard = true;
    operation->state = state;
    operation->has_err = has_err;
    operation->err_size = err.size < sizeof operation->err ? err.size : sizeof operation->err;
    if (operation->err_size > 0) {
        memcpy(operation->err, err.data, operation->err_size);
    }
}

/* Reports an absent producer once it is certain that it is absent. */
static void confirm_producer(struct yk_request *operation, bool certain)
{
    if (!operation->producer_unconfirmed) {
        return;
    }
    if (yk_peers_is_live(&operation->observer->site.peers, &operation->producer.id)) {
        operation->producer_unconfirmed = false;
    } else if (certain) {
        operation->producer_unconfirmed = false;
        report_progress(operation, YK_PROGRESS_PRODUCER_ABSENT);
    }
}

static void report_nodes(struct yk_request *operation, bool last_chance)
{
    const struct yk_peers *peers = &operation->observer->site.peers;
    const struct yk_peer *peer = yk_peers_find(peers, &operation->consumer.id);
    struct yk_peer_text text;

    if (peer != NULL) {
        text = yk_peer_text(peer);
        note_state(operation, peer->state, peer->has_err, text.err);
    }
    report_progress(operation, peer != NULL && peer->presence == YK_PRESENCE_LIVE
                                   ? YK_PROGRESS_CONSUMER_THERE
                                   : YK_PROGRESS_CONSUMER_ABSENT);
    if (operation->options.op == YK_OP_PAIR && !yk_peers_is_live(peers, &operation->producer.id)) {
        operation->producer_unconfirmed = true;
        confirm_producer(operation, last_chance);
    }
}

/* True when every node had the time to announce itself. */
static bool is_last_chance(const struct yk_request *operation, yk_time now)
{
    return operation->options.is_complete || now >= operation->learn_until;
}

/* True when the consumer decodes only some media, and nothing tells yet what the producer sends:
 * neither its announcement, nor a screen of the same kind that shows it. */
static bool is_format_open(const struct yk_request *operation)
{
    const struct yk_peers *peers = &operation->observer->site.peers;
    const struct yk_peer *consumer = yk_peers_find(peers, &operation->consumer.id), *peer = NULL;

    if (consumer == NULL || consumer->traits.decodes == 0 ||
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

/* Is ready when both nodes are known, or when the time to learn of nodes has ended. */
static void learn(struct yk_request *operation, yk_time now)
{
    bool last_chance = is_last_chance(operation, now);
    struct yk_endpoint_arg *consumer = &operation->consumer;
    struct yk_endpoint_arg *producer = &operation->producer;
    bool is_pair = operation->options.op == YK_OP_PAIR;

    operation->has_listened = now >= operation->learn_until;
    /* Checks both arguments, so that an error in either is reported at once. */
    bool settled = settle(operation, consumer, last_chance, now);

    if (is_pair && operation->phase == YK_PHASE_LEARN) {
        settled = settle(operation, producer, last_chance, now) && settled;
    }
    if (!settled || operation->phase != YK_PHASE_LEARN ||
        (is_pair && !last_chance && is_format_open(operation))) {
        return;
    }
    if (is_pair && yk_id_equal(&consumer->id, &producer->id)) {
        refuse_usage(operation, YK_USAGE_ERROR_SELF, NULL, now);
        return;
    }
    if (has_other_role(operation, consumer)) {
        refuse_usage(operation, YK_USAGE_ERROR_ROLE, consumer, now);
        return;
    }
    if (is_pair && has_other_role(operation, producer)) {
        refuse_usage(operation, YK_USAGE_ERROR_ROLE, producer, now);
        return;
    }
    operation->intent.op = operation->options.op;
    operation->intent.consumer = consumer->id;
    operation->intent.producer = producer->id;
    operation->phase = YK_PHASE_READY;
}

void yk_request_release(struct yk_request *operation, yk_time now)
{
    const struct yk_peers *peers = &operation->observer->site.peers;

    report_nodes(operation, is_last_chance(operation, now));
    if (operation->options.op == YK_OP_PAIR &&
        !yk_can_decode(yk_peers_find(peers, &operation->consumer.id),
                       yk_peers_find(peers, &operation->producer.id))) {
        operation->producer_unconfirmed = false;
        operation->progress_bits = 0;
        finish(operation, YK_OUTCOME_CANNOT_DECODE, now);
        return;
    }
    author(operation, now);
}

yk_time yk_request_learn_until(yk_time timeout, yk_time now)
{
    yk_time window = timeout / 4 * 3;

    return now + (window < YK_LISTEN_TIME ? window : YK_LISTEN_TIME);
}

void yk_request_start(struct yk_request *operation, const struct yk_request_options *options,
                      const struct yk_observer *observer, yk_time now)
{
    memset(operation, 0, sizeof *operation);
    operation->options = *options;
    operation->observer = observer;
    operation->phase = YK_PHASE_LEARN;
    operation->started = now;
    operation->deadline = now + options->timeout;
    operation->learn_until = yk_request_learn_until(options->timeout, now);
    operation->consumer =
        (struct yk_endpoint_arg){.word = options->consumer, .role = YK_ROLE_CONSUMER};
    operation->producer =
        (struct yk_endpoint_arg){.word = options->producer, .role = YK_ROLE_PRODUCER};
}

static void saved(struct yk_request *operation, yk_time now)
{
    if (operation->phase == YK_PHASE_SAVED) {
        return;
    }
    operation->phase = YK_PHASE_SAVED;
    operation->reason = YK_REASON_APPLIED;
    operation->saved = now;
    report_progress(operation, YK_PROGRESS_SAVED);
}

/* Ends the request when it only had to be saved and no warning about the producer is pending. */
static void finish_saved(struct yk_request *operation)
{
    if (operation->phase == YK_PHASE_SAVED && operation->options.wait == YK_STATE_NONE &&
        !operation->producer_unconfirmed) {
        finish(operation, YK_OUTCOME_APPLIED, operation->saved);
    }
}

static enum yk_outcome not_reached(const struct yk_request *operation)
{
    return operation->options.op == YK_OP_PAIR ? YK_OUTCOME_NOT_ACTIVE : YK_OUTCOME_NOT_IDLE;
}

static bool may_author_again(const struct yk_request *operation)
{
    return (operation->version_guessed || operation->version_was_old) &&
           operation->authored < YK_REQUEST_AUTHORS;
}

/* The consumer's version is above ours. If we could not know that version when we wrote the
 * intent, it does not answer the request: we write a new intent above it. */
static void on_higher_version(struct yk_request *operation, const struct yk_version *version,
                              yk_time now)
{
    if (operation->phase == YK_PHASE_SEND && may_author_again(operation)) {
        operation->is_superseded = false;
        report_progress(operation, YK_PROGRESS_REWRITTEN);
        author(operation, now);
        return;
    }
    if (operation->phase == YK_PHASE_SAVED && operation->options.wait == YK_STATE_NONE) {
        finish(operation, YK_OUTCOME_APPLIED, operation->saved);
        return;
    }
    operation->superseded_by = *version;
    if (operation->phase == YK_PHASE_SAVED) {
        finish(operation, not_reached(operation), now);
    } else {
        refuse(operation, YK_REASON_SUPERSEDED, now);
    }
}

static void on_announcement(struct yk_request *operation, const struct yk_ann *ann, yk_time now)
{
    int order;

    if (ann->role != YK_ROLE_CONSUMER) {
        if (operation->phase == YK_PHASE_SEND) {
            refuse_usage(operation, YK_USAGE_ERROR_ROLE, &operation->consumer, now);
        }
        return;
    }
    note_state(operation, ann->state, ann->has_err, ann->err);
    order = yk_version_compare(&ann->pairing.version, &operation->intent.version);
    if (order > 0) {
        on_higher_version(operation, &ann->pairing.version, now);
    } else if (order == 0) {
        /* The consumer announces our version, so it was applied, even if the acknowledgment was
         * lost. */
        saved(operation, now);
        operation->producer_unconfirmed =
            operation->producer_unconfirmed && ann->state != YK_STATE_ACTIVE;
        finish_saved(operation);
        if (operation->phase == YK_PHASE_SAVED && ann->state == operation->options.wait) {
            report_progress(operation, YK_PROGRESS_REACHED);
            finish(operation, ann->state == YK_STATE_ACTIVE ? YK_OUTCOME_ACTIVE : YK_OUTCOME_IDLE,
                   now);
        }
    }
}

static void on_ack(struct yk_request *operation, const struct yk_ack *ack, yk_time now)
{
    struct yk_version newest;

    if (operation->phase != YK_PHASE_SEND ||
        yk_version_compare(&ack->version, &operation->intent.version) != 0) {
        return;
    }
    if (ack->applied) {
        saved(operation, now);
        finish_saved(operation);
    } else if (ack->reason == YK_REASON_SUPERSEDED && may_author_again(operation)) {
        /* Its next announcement has the version. Sending the intent again makes the consumer
         * announce sooner. */
        operation->is_superseded = true;
    } else {
        newest = yk_observer_version(operation->observer, &operation->consumer.id, NULL);
        if (ack->reason == YK_REASON_SUPERSEDED &&
            yk_version_compare(&newest, &operation->intent.version) > 0) {
            operation->superseded_by = newest;
        }
        refuse(operation, ack->reason, now);
    }
}

/* Anybody can send an old announcement of the consumer again, and we do not know yet that it is
 * old. By the next frame of the consumer itself, its clock has then gone on by more than ours. */
static bool was_version_old(const struct yk_request *operation, const struct yk_frame *frame,
                            yk_time now)
{
    int64_t wall_ns = (int64_t)yk_wall_at(&operation->observer->site.receiver.wall, now);

    return operation->has_clock &&
           yk_clock_ahead(frame->ts_ms, wall_ns) - operation->clock_ahead_ms > YK_CLOCK_DELAY_MS;
}

void yk_request_receive(struct yk_request *operation, const struct yk_frame *frame, yk_time now)
{
    if ((operation->phase != YK_PHASE_SEND && operation->phase != YK_PHASE_SAVED) ||
        !yk_id_equal(&frame->origin, &operation->consumer.id)) {
        return;
    }
    operation->version_was_old = was_version_old(operation, frame, now);
    if (frame->type == YK_TYPE_ANN) {
        on_announcement(operation, &frame->as.ann, now);
    } else if (frame->type == YK_TYPE_ACK) {
        on_ack(operation, &frame->as.ack, now);
    }
}

static void expire(struct yk_request *operation, yk_time now)
{
    if (operation->phase == YK_PHASE_SAVED) {
        finish(operation, not_reached(operation), now);
    } else if (operation->is_superseded) {
        refuse(operation, YK_REASON_SUPERSEDED, now);
    } else {
        finish(operation, YK_OUTCOME_UNANSWERED, now);
    }
}

static enum yk_want send_now(struct yk_request *operation, yk_time now)
{
    if (operation->sent++ == 0) {
        report_progress(operation, YK_PROGRESS_SENT);
    }
    operation->next_send = now + operation->retry;
    operation->retry = yk_resend_next(operation->retry);
    return YK_WANT_SEND;
}

enum yk_want yk_request_next(struct yk_request *operation, yk_time now)
{
    if (operation->phase == YK_PHASE_LEARN) {
        learn(operation, now);
    }
    confirm_producer(operation, now >= operation->learn_until);
    finish_saved(operation);
    if (operation->progress_bits != 0) {
        operation->reported = YK_PROGRESS_NONE;
        while ((operation->progress_bits & 1u << operation->reported) == 0) {
            operation->reported++;
        }
        operation->progress_bits &= ~(1u << operation->reported);
        return YK_WANT_PROGRESS;
    }
    if (operation->phase == YK_PHASE_OVER) {
        return YK_WANT_NOTHING;
    }
    if (operation->phase == YK_PHASE_READY) {
        return YK_WANT_RELEASE;
    }
    /* The intent is sent at least once, however short the timeout. */
    if (operation->phase == YK_PHASE_SEND && now >= operation->next_send &&
        (operation->sent == 0 || now < operation->deadline)) {
        return send_now(operation, now);
    }
    if (now >= operation->deadline) {
        expire(operation, now);
        return YK_WANT_NOTHING;
    }
    return YK_WANT_WAIT;
}

yk_time yk_request_deadline(const struct yk_request *operation)
{
    yk_time next = operation->phase == YK_PHASE_SEND ? operation->next_send : operation->deadline;

    if (((operation->phase == YK_PHASE_LEARN && !operation->has_listened) ||
         operation->producer_unconfirmed) &&
        operation->learn_until < next) {
        next = operation->learn_until;
    }
    return next < operation->deadline ? next : operation->deadline;
}

const char *yk_outcome_name(enum yk_outcome outcome)
{
    switch (outcome) {
    case YK_OUTCOME_APPLIED:
        return "applied";
    case YK_OUTCOME_ACTIVE:
        return "active";
    case YK_OUTCOME_IDLE:
        return "idle";
    case YK_OUTCOME_REFUSED:
    case YK_OUTCOME_EXHAUSTED:
    case YK_OUTCOME_CANNOT_DECODE:
        return "refused";
    case YK_OUTCOME_UNANSWERED:
        return "unanswered";
    case YK_OUTCOME_NOT_ACTIVE:
        return "not-active";
    case YK_OUTCOME_NOT_IDLE:
        return "not-idle";
    case YK_OUTCOME_NONE:
    case YK_OUTCOME_USAGE_ERROR:
        break;
    }
    return "";
}

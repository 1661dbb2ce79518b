#include "cli/request.h"

#include <string.h>

#include "cli/request_internal.h"
#include "core/site/resend.h"
#include "diagnosis/decoding.h"
#include "diagnosis/location.h"

static void report_progress(struct yk_request *operation, enum yk_progress_step what)
{
    operation->progress_bits |= 1u << what;
}

static void refuse(struct yk_request *operation, enum yk_reason reason, yk_time now)
{
    operation->reason = reason;
    yk_request_finish(operation, YK_OUTCOME_REFUSED, now);
}

/* Writes a new intent with a version above the highest one known. */
static void author(struct yk_request *operation, yk_time now)
{
    uint64_t n = yk_observer_version(operation->observer, &operation->consumer.id, NULL).n;
    const struct yk_peer *peer =
        yk_peers_find(&operation->observer->site.peers, &operation->consumer.id);

    operation->version_guessed = n == 0 && peer == NULL;
    operation->keeps_source = operation->options.op == YK_OP_PAIR && peer != NULL &&
                              yk_id_equal(&peer->pairing.producer, &operation->producer.id);
    operation->has_clock = peer != NULL && peer->has_clock;
    operation->clock_ahead_ms = operation->has_clock ? peer->clock_ahead_ms : 0;
    if (n >= YK_INT_MAX) {
        yk_request_finish(operation, YK_OUTCOME_EXHAUSTED, now);
        return;
    }
    operation->intent.version.n = n + 1;
    operation->intent.version.author = operation->options.authors[operation->authored++];
    yk_request_bind_tile(operation, now);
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

void yk_request_release(struct yk_request *operation, yk_time now)
{
    const struct yk_peers *peers = &operation->observer->site.peers;

    report_nodes(operation, yk_request_is_last_chance(operation, now));
    if (operation->options.op == YK_OP_PAIR &&
        !yk_can_decode(yk_peers_find(peers, &operation->consumer.id),
                       yk_peers_find(peers, &operation->producer.id))) {
        operation->producer_unconfirmed = false;
        operation->progress_bits = 0;
        yk_request_finish(operation, YK_OUTCOME_CANNOT_DECODE, now);
        return;
    }
    author(operation, now);
}

yk_time yk_request_learn_until(yk_time timeout, yk_time now)
{
    _Static_assert(YK_REQUEST_FULL_TIMEOUT / 4 * 3 >= YK_LISTEN_TIME, "it listens long enough");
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

static bool is_saved(const struct yk_request *operation)
{
    return operation->phase == YK_PHASE_SAVED && !operation->needs_tile;
}

static bool is_sending(const struct yk_request *operation)
{
    return operation->phase == YK_PHASE_SEND ||
           (operation->phase == YK_PHASE_SAVED && operation->needs_tile);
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

/* Ends the request when it only had to be saved, and neither its tile nor a warning about the
 * producer is pending. */
static void finish_saved(struct yk_request *operation)
{
    if (is_saved(operation) && operation->options.wait == YK_STATE_NONE &&
        !operation->producer_unconfirmed) {
        yk_request_finish(operation, YK_OUTCOME_APPLIED, operation->saved);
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
    if (is_saved(operation) && operation->options.wait == YK_STATE_NONE) {
        yk_request_finish(operation, YK_OUTCOME_APPLIED, operation->saved);
        return;
    }
    operation->superseded_by = *version;
    if (is_saved(operation)) {
        yk_request_finish(operation, not_reached(operation), now);
    } else {
        refuse(operation, YK_REASON_SUPERSEDED, now);
    }
}

static void on_announcement(struct yk_request *operation, const struct yk_ann *ann, yk_time now)
{
    int order;

    if (ann->role != YK_ROLE_CONSUMER) {
        if (operation->phase == YK_PHASE_SEND) {
            yk_request_refuse_usage(operation, YK_USAGE_ERROR_ROLE, &operation->consumer, now);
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
        yk_request_check_tile(operation, now);
        operation->producer_unconfirmed =
            operation->producer_unconfirmed && ann->state != YK_STATE_ACTIVE;
        finish_saved(operation);
        if (is_saved(operation) && ann->state == operation->options.wait) {
            report_progress(operation, YK_PROGRESS_REACHED);
            yk_request_finish(operation,
                              ann->state == YK_STATE_ACTIVE ? YK_OUTCOME_ACTIVE : YK_OUTCOME_IDLE,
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
    if (is_saved(operation)) {
        yk_request_finish(operation, not_reached(operation), now);
    } else if (operation->phase == YK_PHASE_SAVED) {
        yk_request_finish(operation, YK_OUTCOME_TILE_UNCONFIRMED, now);
    } else if (operation->is_superseded) {
        refuse(operation, YK_REASON_SUPERSEDED, now);
    } else {
        yk_request_finish(operation, YK_OUTCOME_UNANSWERED, now);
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
        yk_request_learn(operation, now);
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
    if (is_sending(operation) && now >= operation->next_send &&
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
    yk_time next = is_sending(operation) ? operation->next_send : operation->deadline;

    if (((operation->phase == YK_PHASE_LEARN && !operation->has_listened) ||
         operation->producer_unconfirmed) &&
        operation->learn_until < next) {
        next = operation->learn_until;
    }
    return next < operation->deadline ? next : operation->deadline;
}

const char *yk_request_reason(const struct yk_request *operation)
{
    return operation->outcome == YK_OUTCOME_CANNOT_DECODE      ? YK_CANNOT_DECODE
           : operation->outcome == YK_OUTCOME_WALL_OFFLINE     ? "offline"
           : operation->outcome == YK_OUTCOME_WALL_UNSUPPORTED ? "wall-unsupported"
           : operation->outcome == YK_OUTCOME_WALL_UNREACHED   ? YK_OTHER_NETWORK
                                                               : yk_reason_name(operation->reason);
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
    case YK_OUTCOME_WALL_OFFLINE:
    case YK_OUTCOME_WALL_UNSUPPORTED:
    case YK_OUTCOME_WALL_UNREACHED:
        return "refused";
    case YK_OUTCOME_TILE_UNCONFIRMED:
        return "tile-unconfirmed";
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

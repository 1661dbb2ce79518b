#include "core/node/consumer.h"

#include <assert.h>
#include <string.h>

static bool is_paired(const struct yk_consumer *consumer)
{
    return consumer->pairing.producer.size > 0;
}

static enum yk_readiness find_readiness(const struct yk_consumer *consumer,
                                        const struct yk_peers *peers, const struct yk_peer **found)
{
    const struct yk_peer *peer = yk_peers_find(peers, &consumer->pairing.producer);

    *found = peer;
    if (!is_paired(consumer)) {
        return YK_READINESS_UNPAIRED;
    }
    if (peer == NULL || peer->presence != YK_PRESENCE_LIVE) {
        return YK_READINESS_ABSENT;
    }
    if (peer->role != YK_ROLE_PRODUCER) {
        return YK_READINESS_WRONG_ROLE;
    }
    if (peer->kind != consumer->kind) {
        return YK_READINESS_KIND_MISMATCH;
    }
    if (!peer->has_media) {
        return YK_READINESS_NO_MEDIA;
    }
    return yk_reaches(yk_peer_place(peer), YK_OWN_NETWORK) ? YK_READINESS_READY
                                                           : YK_READINESS_OTHER_NETWORK;
}

static bool is_mismatch(enum yk_readiness readiness)
{
    return readiness == YK_READINESS_KIND_MISMATCH || readiness == YK_READINESS_OTHER_NETWORK;
}

/* Reports an error of our own when the producer turns out not to fit, after the pairing. */
static void report_mismatch(const struct yk_consumer *consumer, struct yk_outbox *outbox)
{
    struct yk_status_text status;

    yk_consumer_status(consumer, &status);
    yk_outbox_event(outbox, YK_EVENT_DRIVER_ERROR, NULL,
                    (struct yk_slice){status.err, status.err_size});
}

static struct yk_slice held_media(const struct yk_consumer *consumer)
{
    return (struct yk_slice){consumer->attachment.media, consumer->attachment.media_size};
}

/* A copy of the producer must not replace a working picture (docs/protocol.md#consumer). One that is
 * only starting again stays too, until the original misses an announcement. */
static bool keeps_picture(const struct yk_consumer *consumer, const struct yk_peer *peer,
                          yk_time now)
{
    enum yk_attachment_phase phase = consumer->attachment.phase;
    yk_time period = phase == YK_ATTACHMENT_ATTACHED ? YK_SOURCE_HOLD : YK_LISTEN_TIME;

    return consumer->kind == YK_KIND_HDMI && phase >= YK_ATTACHMENT_ATTACHING && peer != NULL &&
           peer->presence == YK_PRESENCE_LIVE &&
           yk_peer_twin_offers(peer, held_media(consumer), period, now);
}

/* Attaches or releases according to what is known of the producer. `renewed`: attach again even if
 * the same media seems to be attached. */
static void follow_producer(struct yk_consumer *consumer, bool renewed,
                            const struct yk_peers *peers, struct yk_outbox *outbox)
{
    const struct yk_peer *peer;
    enum yk_readiness before = consumer->readiness;
    struct yk_slice media = {};

    consumer->readiness = find_readiness(consumer, peers, &peer);
    if (keeps_picture(consumer, peer, outbox->now)) {
        consumer->readiness = YK_READINESS_READY;
        media = held_media(consumer);
    } else if (consumer->readiness == YK_READINESS_READY) {
        media = yk_peer_text(peer).media;
    }
    if (consumer->readiness != YK_READINESS_READY) {
        /* A picture keeps playing when its producer stops announcing: nothing that is
         * attached is released here. */
        yk_attachment_cancel_next(&consumer->attachment);
        if (consumer->readiness == YK_READINESS_OTHER_NETWORK && before != consumer->readiness) {
            /* In this network, its group can only carry the picture of another source. As for
             * an unpairing, the last picture goes and an appliance leaves its channel. */
            yk_attachment_demand_release(&consumer->attachment, YK_DETACH_UNPAIR, outbox);
        }
        if (is_mismatch(consumer->readiness) && before != consumer->readiness) {
            report_mismatch(consumer, outbox);
        }
    } else if (renewed || before != YK_READINESS_READY ||
               !yk_slice_equal(media, held_media(consumer))) {
        yk_attachment_attach(&consumer->attachment, media, outbox);
    }
}

void yk_consumer_start(struct yk_consumer *consumer, const struct yk_id *id, enum yk_kind kind,
                       const struct yk_pairing *pairing, struct yk_outbox *outbox)
{
    consumer->id = id;
    consumer->kind = kind;
    consumer->pairing = *pairing;
    consumer->readiness = is_paired(consumer) ? YK_READINESS_ABSENT : YK_READINESS_UNPAIRED;
    yk_attachment_init(&consumer->attachment, outbox->now);
    consumer->attachment.is_divisible = kind == YK_KIND_USB;
    if (is_paired(consumer)) {
        yk_attachment_demand_release(&consumer->attachment, YK_DETACH_RESTART, outbox);
    } else if (pairing->version.n > 0) {
        yk_attachment_demand_release(&consumer->attachment, YK_DETACH_UNPAIR, outbox);
    }
}

/* True when `intent` is identical to the one that made the present pairing. */
static bool governs(const struct yk_consumer *consumer, const struct yk_intent *intent)
{
    struct yk_intent made_it = {.op = is_paired(consumer) ? YK_OP_PAIR : YK_OP_UNPAIR,
                                .consumer = *consumer->id,
                                .producer = consumer->pairing.producer,
                                .version = consumer->pairing.version};

    return yk_intent_equal(intent, &made_it);
}

static enum yk_reason find_fault(const struct yk_consumer *consumer, const struct yk_intent *intent,
                                 struct yk_node_type producer)
{
    if (intent->op != YK_OP_PAIR) {
        return YK_REASON_APPLIED;
    }
    if (intent->producer.size == 0) {
        return YK_REASON_UNKNOWN_PRODUCER;
    }
    if (yk_id_equal(&intent->producer, consumer->id)) {
        return YK_REASON_SELF_PAIR;
    }
    if (producer.role == YK_ROLE_PRODUCER && producer.kind != consumer->kind) {
        return YK_REASON_KIND_MISMATCH;
    }
    return YK_REASON_APPLIED;
}

enum yk_intent_verdict yk_consumer_check_intent(const struct yk_consumer *consumer,
                                                const struct yk_intent *intent,
                                                struct yk_node_type producer,
                                                enum yk_reason *reason)
{
    if (yk_version_compare(&intent->version, &consumer->pairing.version) <= 0) {
        bool again = governs(consumer, intent);

        *reason = again ? YK_REASON_APPLIED : YK_REASON_SUPERSEDED;
        return again ? YK_INTENT_DUPLICATE : YK_INTENT_REJECT;
    }
    *reason = find_fault(consumer, intent, producer);
    return *reason == YK_REASON_APPLIED ? YK_INTENT_ACCEPT : YK_INTENT_REJECT;
}

/* Releases the route of `before`, after a switch to another producer. Further switches do not
 * extend the time for which an appliance may keep that route, and a switch back lets it stay. */
static void leave_producer(struct yk_consumer *consumer, const struct yk_id *before,
                           struct yk_outbox *outbox)
{
    struct yk_attachment *attachment = &consumer->attachment;

    yk_attachment_release(attachment, YK_DETACH_REPLACE, outbox);
    if (attachment->old_route_until == YK_TIME_NEVER) {
        consumer->left = *before;
        yk_attachment_limit_old_route(attachment, outbox->now);
    } else if (yk_id_equal(&consumer->left, &consumer->pairing.producer)) {
        attachment->old_route_until = YK_TIME_NEVER;
    }
}

static bool is_confirmed(const struct yk_attachment *attachment)
{
    return attachment->phase == YK_ATTACHMENT_ATTACHED &&
           !yk_faults_has(attachment->faults, YK_FAULT_CHANNEL_UNCONFIRMED);
}

void yk_consumer_commit(struct yk_consumer *consumer, const struct yk_pairing *pairing,
                        const struct yk_peers *peers, struct yk_outbox *outbox)
{
    struct yk_id before = consumer->pairing.producer;
    bool same = yk_id_equal(&before, &pairing->producer);

    consumer->pairing = *pairing;
    if (same) {
        yk_outbox_reselect(outbox);
    }
    if (!is_paired(consumer)) {
        consumer->readiness = YK_READINESS_UNPAIRED;
        yk_attachment_release(&consumer->attachment, YK_DETACH_UNPAIR, outbox);
    } else if (!same) {
        consumer->readiness = YK_READINESS_ABSENT; /* nothing is known of the new producer yet */
        leave_producer(consumer, &before, outbox);
        follow_producer(consumer, false, peers, outbox);
    } else {
        /* The same producer as before: a confirmed picture is left alone, and any other
         * attach is repeated at once. */
        follow_producer(consumer, !is_confirmed(&consumer->attachment), peers, outbox);
    }
}

void yk_consumer_reconfirm(struct yk_consumer *consumer, const struct yk_peers *peers,
                           struct yk_outbox *outbox)
{
    if (consumer->attachment.phase == YK_ATTACHMENT_ATTACHED) {
        follow_producer(consumer, true, peers, outbox);
    }
}

void yk_consumer_peer_changed(struct yk_consumer *consumer, const struct yk_id *peer,
                              const struct yk_peers *peers, struct yk_outbox *outbox)
{
    if (is_paired(consumer) && yk_id_equal(peer, &consumer->pairing.producer)) {
        follow_producer(consumer, false, peers, outbox);
    }
}

void yk_consumer_tick(struct yk_consumer *consumer, bool has_fallback, struct yk_outbox *outbox)
{
    if (!has_fallback) { /* another detach would restart the driver's wait for the fallback */
        yk_attachment_expire_old_route(&consumer->attachment, outbox);
    }
    yk_attachment_tick(&consumer->attachment, consumer->readiness == YK_READINESS_READY, outbox);
}

static void add_err(struct yk_status_text *status, const char *text)
{
    size_t size = strlen(text);

    assert(size <= sizeof status->err - status->err_size);
    memcpy(status->err + status->err_size, text, size);
    status->err_size += size;
}

static void set_err(struct yk_status_text *status, const char *before, const struct yk_id *id,
                    const char *after)
{
    add_err(status, before);
    add_err(status, id->text);
    add_err(status, after);
}

/* Describes what the consumer waits for, when the driver reports no error. */
static void describe_wait(const struct yk_consumer *consumer, struct yk_status_text *status)
{
    const struct yk_id *producer = &consumer->pairing.producer;

    switch (consumer->readiness) {
    case YK_READINESS_ABSENT:
        set_err(status, "source ", producer, " is offline or unreachable");
        status->faults = YK_FAULTS(YK_FAULT_SOURCE_UNREACHABLE);
        break;
    case YK_READINESS_NO_MEDIA:
        set_err(status, "source ", producer, " announces no media");
        status->faults = YK_FAULTS(YK_FAULT_SOURCE_NOT_READY);
        break;
    case YK_READINESS_WRONG_ROLE:
        set_err(status, "", producer, " is a screen, not a source");
        status->faults = YK_FAULTS(YK_FAULT_WRONG_SOURCE);
        break;
    case YK_READINESS_KIND_MISMATCH:
        set_err(status, "kind mismatch: source ", producer, " is not compatible with this node");
        status->faults = YK_FAULTS(YK_FAULT_WRONG_SOURCE);
        break;
    case YK_READINESS_OTHER_NETWORK:
        set_err(status, "source ", producer,
                " is in another network, and its stream is not routed");
        status->faults = YK_FAULTS(YK_FAULT_OTHER_NETWORK);
        break;
    case YK_READINESS_UNPAIRED:
    case YK_READINESS_READY:
        break;
    }
}

void yk_consumer_status(const struct yk_consumer *consumer, struct yk_status_text *status)
{
    const struct yk_attachment *attachment = &consumer->attachment;

    status->err_size = status->evidence_size = 0;
    if (yk_attachment_has_failed_release(attachment) ||
        consumer->readiness == YK_READINESS_UNPAIRED || consumer->readiness == YK_READINESS_READY) {
        yk_attachment_status(attachment, consumer->readiness != YK_READINESS_UNPAIRED, status);
        return;
    }
    status->state = is_mismatch(consumer->readiness) ? YK_STATE_ERROR : YK_STATE_PENDING;
    describe_wait(consumer, status);
}

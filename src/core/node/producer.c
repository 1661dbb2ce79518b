#include "core/node/producer.h"

void yk_producer_start(struct yk_producer *producer, const struct yk_id *id, struct yk_slice media,
                       struct yk_outbox *outbox)
{
    producer->id = id;
    producer->key_frame_due = YK_TIME_NEVER;
    yk_attachment_init(&producer->attachment, outbox->now);
    yk_attachment_attach(&producer->attachment, media, outbox);
}

/* True when this peer has been waiting for a picture of this producer, and not for too long. */
static bool is_waiting(const struct yk_producer *producer, const struct yk_peer *peer, yk_time now)
{
    yk_time since =
        peer->state_since > peer->showing_since ? peer->state_since : peer->showing_since;

    if (peer->traits.showing.size > 0) { /* its state does not tell when it has the picture */
        return yk_id_equal(&peer->traits.showing, producer->id) &&
               now < peer->showing_since + YK_KEY_FRAME_FALLBACK_WAIT;
    }
    return peer->role == YK_ROLE_CONSUMER && peer->state == YK_STATE_PENDING &&
           yk_id_equal(&peer->pairing.producer, producer->id) && now < since + YK_KEY_FRAME_WAIT;
}

static bool is_awaited(const struct yk_producer *producer, const struct yk_peers *peers,
                       yk_time now)
{
    const struct yk_peer *peer = NULL;

    while ((peer = yk_peers_next_live(peers, peer)) != NULL) {
        if (is_waiting(producer, peer, now)) {
            return true;
        }
    }
    return false;
}

static void request_key_frame(struct yk_producer *producer, struct yk_outbox *outbox)
{
    yk_outbox_refresh(outbox);
    producer->key_frame_deferred = producer->repair_deferred = false;
    producer->key_frame_from = producer->key_frame_due = outbox->now + YK_KEY_FRAME_APART;
}

void yk_producer_peer_announced(struct yk_producer *producer, const struct yk_peer *peer,
                                struct yk_outbox *outbox)
{
    if (!is_waiting(producer, peer, outbox->now)) {
        return;
    }
    if (outbox->now >= producer->key_frame_from) {
        request_key_frame(producer, outbox);
    } else {
        producer->key_frame_due = producer->key_frame_from;
        producer->key_frame_deferred =
            producer->key_frame_deferred || peer->state_since == outbox->now;
    }
}

static void repair_when_allowed(struct yk_producer *producer, struct yk_outbox *outbox)
{
    yk_time allowed = yk_allowance_next(&producer->repairs, YK_KEY_FRAME_REPAIR_INTERVAL,
                                        YK_KEY_FRAME_REPAIR_BURST);

    if (outbox->now >= allowed) {
        yk_allowance_use(&producer->repairs, YK_KEY_FRAME_REPAIR_INTERVAL, outbox->now);
        request_key_frame(producer, outbox);
    } else {
        producer->key_frame_due = allowed;
    }
}

void yk_producer_peer_damaged(struct yk_producer *producer, const struct yk_peer *peer,
                              struct yk_outbox *outbox)
{
    if (!yk_id_equal(&peer->pairing.producer, producer->id) &&
        !yk_id_equal(&peer->traits.showing, producer->id)) {
        return;
    }
    producer->repair_deferred = true;
    /* Otherwise the next tick decides, which keeps the distance from the last key frame. */
    if (producer->key_frame_due == YK_TIME_NEVER) {
        repair_when_allowed(producer, outbox);
    }
}

void yk_producer_tick(struct yk_producer *producer, const struct yk_peers *peers,
                      struct yk_outbox *outbox)
{
    yk_attachment_tick(&producer->attachment, true, outbox);
    if (outbox->now < producer->key_frame_due) {
        return;
    }
    if (producer->key_frame_deferred || is_awaited(producer, peers, outbox->now)) {
        request_key_frame(producer, outbox);
    } else if (producer->repair_deferred) {
        repair_when_allowed(producer, outbox);
    } else {
        producer->key_frame_due = YK_TIME_NEVER;
    }
}

void yk_producer_status(const struct yk_producer *producer, struct yk_status_text *status)
{
    yk_attachment_status(&producer->attachment, true, status);
}

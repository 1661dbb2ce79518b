/* consumer.h - the consumer's state machine (docs/protocol.md#consumer): its pairing, what is known
 * of the paired producer, and what the driver holds. */
#pragma once

#include "core/node/attachment.h"
#include "core/node/status.h"
#include "core/site/peers.h"

/* What is known of the paired producer. */
enum yk_readiness {
    YK_READINESS_UNPAIRED = 1,
    YK_READINESS_ABSENT,        /* never announced, timed out, or sent a bye */
    YK_READINESS_NO_MEDIA,      /* live, media null */
    YK_READINESS_WRONG_ROLE,    /* live, but a consumer itself */
    YK_READINESS_KIND_MISMATCH, /* live, of another kind */
    YK_READINESS_OTHER_NETWORK, /* live, but its stream cannot reach this network */
    YK_READINESS_READY          /* live, right kind, with media */
};

struct yk_consumer {
    const struct yk_id *id;
    enum yk_kind kind;
    struct yk_pairing pairing; /* committed, and saved on disk */
    enum yk_readiness readiness;
    struct yk_id left; /* the producer of the attachment's old route */
    struct yk_attachment attachment;
};

/* Starts with the pairing from the state file. If its version is above zero, the driver is
 * asked to release first: a crash may have happened after the pairing was saved and before
 * the driver cleaned up. */
void yk_consumer_start(struct yk_consumer *consumer, const struct yk_id *id, enum yk_kind kind,
                       const struct yk_pairing *pairing, struct yk_outbox *outbox);

/* Checks an intent for this consumer. Changes nothing. */
enum yk_intent_verdict {
    YK_INTENT_ACCEPT = 1, /* newer and valid: save it, then commit it */
    YK_INTENT_DUPLICATE,  /* identical to the one in effect: acknowledge it again */
    YK_INTENT_REJECT      /* `reason` says why */
};
enum yk_intent_verdict yk_consumer_check_intent(const struct yk_consumer *consumer,
                                                const struct yk_intent *intent,
                                                struct yk_node_type producer,
                                                enum yk_reason *reason);

/* Puts a pairing into effect after it was saved, and informs the driver. */
void yk_consumer_commit(struct yk_consumer *consumer, const struct yk_pairing *pairing,
                        const struct yk_peers *peers, struct yk_outbox *outbox);

/* The picture changes although the media do not. The consumer is pending until the driver has
 * confirmed the route again. */
void yk_consumer_reconfirm(struct yk_consumer *consumer, const struct yk_peers *peers,
                           struct yk_outbox *outbox);

/* To be called when a peer announced, timed out or left. Does nothing unless it is the paired
 * producer. */
void yk_consumer_peer_changed(struct yk_consumer *consumer, const struct yk_id *peer,
                              const struct yk_peers *peers, struct yk_outbox *outbox);

/* `has_fallback`: the driver replaces the picture of an absent producer itself. */
void yk_consumer_tick(struct yk_consumer *consumer, bool has_fallback, struct yk_outbox *outbox);
void yk_consumer_status(const struct yk_consumer *consumer, struct yk_status_text *status);

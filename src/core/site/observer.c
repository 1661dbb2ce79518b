#include "core/site/observer.h"

#define FORGET_MAX 16 /* the most records per table that one tick removes */

size_t yk_observer_memory(uint32_t tracked)
{
    return yk_aligned(yk_site_memory(tracked)) + yk_aligned(yk_operations_memory(tracked));
}

void yk_observer_init(struct yk_observer *observer, void *memory,
                      const struct yk_observer_options *options)
{
    uint8_t *operations = (uint8_t *)memory + yk_aligned(yk_site_memory(options->tracked));

    memset(observer, 0, sizeof *observer);
    yk_site_init(&observer->site, memory, options->tracked, options->auth, options->wall,
                 options->hash_seed);
    yk_operations_init(&observer->operations, operations, options->tracked, options->hash_seed);
}

static void begin(struct yk_observer *observer, yk_time now)
{
    observer->change_count = 0;
    if (now > observer->now) {
        observer->now = now;
    }
}

/* A frame causes at most six changes: one for a new or returned node, one for its state, and one
 * for each operation kept. A tick stops when the list is full. */
_Static_assert(YK_CHANGES_MAX >= 2 + YK_OPERATIONS_MAX, "a frame's changes fit");

static struct yk_change *add_change(struct yk_observer *observer, enum yk_change_kind kind,
                                    const struct yk_id *id)
{
    struct yk_change *change = &observer->changes[observer->change_count++];

    memset(change, 0, sizeof *change);
    change->kind = kind;
    change->id = *id;
    return change;
}

static void add_operation(struct yk_observer *observer, const struct yk_operation *operation)
{
    add_change(observer, YK_CHANGE_OPERATION, &operation->consumer)->operation = *operation;
}

/* ---- accepted frames */

/* The event that belongs to a state, in case the event itself was not received. */
static enum yk_event event_of(enum yk_state state)
{
    switch (state) {
    case YK_STATE_ACTIVE:
        return YK_EVENT_MEDIA_UP;
    case YK_STATE_PENDING:
        return YK_EVENT_MEDIA_PENDING;
    case YK_STATE_IDLE:
        return YK_EVENT_MEDIA_DOWN;
    case YK_STATE_ERROR:
        return YK_EVENT_DRIVER_ERROR;
    case YK_STATE_NONE:
    case YK_STATE_END:
        break;
    }
    return YK_EVENT_NONE;
}

static void on_announcement(struct yk_observer *observer, const struct yk_frame *frame,
                            const struct yk_peer_change *peer)
{
    enum yk_state state = frame->as.ann.state;
    const struct yk_operation *operations[YK_OPERATIONS_MAX];
    size_t count;

    if (peer->is_new) {
        add_change(observer, YK_CHANGE_NODE_NEW, &frame->origin)->state = state;
    } else if (peer->has_returned) {
        add_change(observer, YK_CHANGE_RETURNED, &frame->origin)->event = YK_EVENT_PEER_RETURNED;
    }
    if (!peer->is_new && peer->former != state && peer->peer->event_state != state) {
        struct yk_change *reported = add_change(observer, YK_CHANGE_STATE, &frame->origin);

        reported->event = event_of(state);
        reported->former = peer->former;
        reported->state = state;
    }
    yk_peers_note_event(&observer->site.peers, peer->peer, YK_STATE_NONE);
    if (frame->as.ann.role == YK_ROLE_CONSUMER) {
        count = yk_operations_announcement(&observer->operations, frame, observer->now, operations);
        for (size_t i = 0; i < count; i++) {
            add_operation(observer, operations[i]);
        }
    }
}

static void on_intent(struct yk_observer *observer, const struct yk_received_frame *received)
{
    const struct yk_peer *consumer =
        yk_peers_find(&observer->site.peers, &received->frame.as.intent.consumer);
    const struct yk_pairing *governing =
        consumer != NULL && consumer->role == YK_ROLE_CONSUMER ? &consumer->pairing : NULL;
    const struct yk_operation *operation;

    if (yk_operations_intent(&observer->operations, &received->frame, received->from, governing,
                             observer->now, &operation)) {
        add_operation(observer, operation);
    }
}

static void on_event(struct yk_observer *observer, const struct yk_peer *peer,
                     const struct yk_frame *frame)
{
    struct yk_change *change = add_change(observer, YK_CHANGE_EVENT, &frame->origin);
    struct yk_settings values = {0};
    struct yk_id screen;

    if (frame->as.evt.event == YK_EVENT_SET &&
        yk_set_event_read(frame->as.evt.detail, &screen, &values)) {
        yk_peers_note_set(&observer->site.peers, &screen, &values);
    }
    change->event = frame->as.evt.event;
    change->slug = frame->as.evt.slug;
    change->detail = frame->as.evt.detail;
    for (int state = YK_STATE_NONE + 1; state < YK_STATE_END; state++) {
        if (peer != NULL && event_of((enum yk_state)state) == change->event) {
            yk_peers_note_event(&observer->site.peers, peer, (enum yk_state)state);
        }
    }
}

static bool is_routine(enum yk_event event)
{
    return event == YK_EVENT_NETWORK || event == YK_EVENT_CANNOT_SAVE || event == YK_EVENT_ANNOUNCE;
}

static void record(struct yk_observer *observer, const struct yk_received_frame *received,
                   const struct yk_peer_change *peer)
{
    const struct yk_operation *operation;

    switch (received->frame.type) {
    case YK_TYPE_ANN:
        on_announcement(observer, &received->frame, peer);
        break;
    case YK_TYPE_INTENT:
        on_intent(observer, received);
        break;
    case YK_TYPE_ACK:
        if (yk_operations_ack(&observer->operations, &received->frame, observer->now, &operation)) {
            add_operation(observer, operation);
        }
        break;
    case YK_TYPE_EVT:
        if (peer->is_silenced) {
            add_change(observer, YK_CHANGE_LOST, &peer->peer->entry.id)->event = YK_EVENT_PEER_LOST;
        } else if (!is_routine(received->frame.as.evt.event)) {
            on_event(observer, peer->peer, &received->frame);
        }
        break;
    case YK_TYPE_BYE:
        if (peer->has_left) {
            add_change(observer, YK_CHANGE_NODE_GONE, &received->frame.origin);
        }
        break;
    case YK_TYPE_NONE:
    case YK_TYPE_END:
        break;
    }
}

/* ---- entry points */

/* Fills in what can be shown of a datagram, even when it was dropped. */
static void describe(struct yk_observer *observer, struct yk_received_frame *received)
{
    struct yk_receiver *rx = &observer->site.receiver;
    struct yk_frame *frame = &received->frame;

    received->canonical = rx->decoder.encoded;
    received->is_canonical =
        received->canonical.size > 0 && received->canonical.data == received->raw.data;
    /* The decoder fills these in this order and stops at the first invalid one. */
    received->has_envelope =
        frame->type != YK_TYPE_NONE && frame->origin.size > 0 && frame->seq > 0;
    received->has_body = received->trusted || (received->verdict == YK_DROP_AUTH &&
                                               yk_frame_read_body(&rx->decoder, frame));
    if (received->verdict == YK_DROP_NONE) {
        received->key = yk_receiver_signer(rx);
    }
}

void yk_observer_receive(struct yk_observer *observer, struct yk_slice raw, struct yk_address from,
                         yk_time now, struct yk_received_frame *received)
{
    struct yk_peer_change change;

    begin(observer, now);
    memset(received, 0, sizeof *received);
    received->now = observer->now;
    received->raw = raw;
    received->key = "";
    observer->site.receiver.decoder.encoded = (struct yk_slice){NULL, 0};
    received->verdict =
        yk_site_receive(&observer->site, raw, from, observer->now, &received->frame, &change);
    received->from = yk_relays_locate(&observer->site.relays, from);
    received->trusted = yk_drop_is_verified(received->verdict);
    describe(observer, received);
    if (received->verdict == YK_DROP_NONE &&
        !yk_id_equal(&received->frame.origin, &observer->site.self)) {
        record(observer, received, &change);
    }
}

void yk_observer_learn(struct yk_observer *observer, const struct yk_frame *frame,
                       struct yk_address from, const char *key, yk_time then)
{
    struct yk_received_frame received = {.from = from, .frame = *frame, .key = key};
    struct yk_peer_change change;

    begin(observer, then);
    yk_site_record(&observer->site, frame, from, key, then, &change);
    record(observer, &received, &change);
}

void yk_observer_tick(struct yk_observer *observer, yk_time now)
{
    begin(observer, now);
    while (observer->change_count < YK_CHANGES_MAX) {
        const struct yk_peer *lost = yk_peers_expire(&observer->site.peers, observer->now);

        if (lost == NULL) {
            break;
        }
        add_change(observer, YK_CHANGE_LOST, &lost->entry.id)->event = YK_EVENT_PEER_LOST;
    }
    while (observer->change_count < YK_CHANGES_MAX) {
        const struct yk_operation *operation =
            yk_operations_unanswered(&observer->operations, observer->now);

        if (operation == NULL) {
            break;
        }
        add_operation(observer, operation);
    }
    yk_site_forget(&observer->site, observer->now, FORGET_MAX);
    yk_operations_expire(&observer->operations, observer->now, FORGET_MAX);
}

yk_time yk_observer_deadline(const struct yk_observer *observer)
{
    yk_time site = yk_site_deadline(&observer->site),
            operations = yk_operations_deadline(&observer->operations);

    return site < operations ? site : operations;
}

void yk_observer_wall(struct yk_observer *observer, struct yk_wall wall)
{
    observer->site.receiver.wall = wall;
}

struct yk_slice yk_change_name(const struct yk_change *change)
{
    switch (change->kind) {
    case YK_CHANGE_NODE_NEW:
        return yk_slice_of("node-new");
    case YK_CHANGE_NODE_GONE:
        return yk_slice_of("node-gone");
    case YK_CHANGE_OPERATION:
        return yk_slice_of("operation");
    case YK_CHANGE_EVENT:
        return change->slug;
    case YK_CHANGE_LOST:
    case YK_CHANGE_RETURNED:
    case YK_CHANGE_STATE:
        break;
    }
    return yk_slice_of(yk_event_name(change->event));
}

struct yk_version yk_observer_version(const struct yk_observer *observer,
                                      const struct yk_id *consumer, struct yk_id *sender)
{
    const struct yk_peer *peer = yk_peers_find(&observer->site.peers, consumer);
    struct yk_version version = {.n = 0};
    const struct yk_operation *operations[YK_OPERATIONS_MAX];
    struct yk_id from = {.size = 0};

    if (yk_operations_of(&observer->operations, consumer, operations) > 0) {
        version = operations[0]->version;
        from = operations[0]->sender;
    }
    if (peer != NULL && yk_version_compare(&peer->pairing.version, &version) > 0) {
        version = peer->pairing.version;
        from.size = 0;
    }
    if (sender != NULL) {
        *sender = from;
    }
    return version;
}

struct yk_pairing yk_observer_waiting(const struct yk_observer *observer,
                                      const struct yk_id *consumer)
{
    const struct yk_peer *peer = yk_peers_find(&observer->site.peers, consumer);
    const struct yk_operation *newest[YK_OPERATIONS_MAX];

    if (peer == NULL || peer->presence == YK_PRESENCE_LIVE || peer->role != YK_ROLE_CONSUMER ||
        yk_operations_of(&observer->operations, consumer, newest) == 0 ||
        newest[0]->answered != 0 ||
        yk_version_compare(&newest[0]->version, &peer->pairing.version) <= 0) {
        return (struct yk_pairing){0};
    }
    return (struct yk_pairing){.producer = newest[0]->producer, .version = newest[0]->version};
}

uint64_t yk_observer_discarded(const struct yk_observer *observer)
{
    return observer->site.peers.evicted + observer->operations.discarded;
}

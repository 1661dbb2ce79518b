#include "shell/filter.h"

#include "core/site/clocks.h"

bool yk_filter_read(struct yk_filter *filter, struct yk_slice bytes, enum yk_drop drop)
{
    const struct yk_frame *frame = &filter->frame;
    struct yk_settings settings;

    if (!yk_drop_is_verified(drop) ||
        yk_frame_read_envelope(&filter->decoder, bytes, YK_PATH_AUTO, &filter->frame) !=
            YK_DROP_NONE ||
        !yk_frame_read_body(&filter->decoder, &filter->frame)) {
        return false;
    }
    filter->is_accepted = drop == YK_DROP_NONE;
    if (frame->type == YK_TYPE_INTENT) {
        filter->target = frame->as.intent.consumer;
    } else if (frame->type != YK_TYPE_EVT || frame->as.evt.event != YK_EVENT_SET ||
               !yk_set_event_read(frame->as.evt.detail, &filter->target, &settings)) {
        filter->target = (struct yk_id){0};
    }
    return true;
}

static bool uses(const struct yk_pairing *pairing, const struct yk_traits *traits,
                 const struct yk_id *producer)
{
    return yk_id_equal(&pairing->producer, producer) || yk_id_equal(&traits->showing, producer);
}

/* A producer follows its consumers, up to the announcement in which they have left it. */
static bool is_consumer_of(const struct yk_frame *frame, const struct yk_filter_node *producer)
{
    const struct yk_peer *known;

    if (uses(&frame->as.ann.pairing, &frame->as.ann.traits, &producer->id)) {
        return true;
    }
    known = yk_peers_find(producer->peers, &frame->origin);
    return known != NULL && uses(&known->pairing, &known->traits, &producer->id);
}

/* Consumers must know every producer before an intent names it. Producers check each other for
 * equal media. */
static bool needs_announcement(const struct yk_frame *frame, const struct yk_filter_node *node)
{
    if (frame->as.ann.role == YK_ROLE_PRODUCER ||
        (node->is_comparing_clocks && node->peers->table.count < YK_CLOCK_PEERS)) {
        return true;
    }
    return node->role == YK_ROLE_PRODUCER ? is_consumer_of(frame, node)
                                          : yk_id_equal(&frame->origin, &node->source);
}

/* A node resends the settings of the peers that it hears, unless another node was faster. So it
 * needs their `set` events as well as its own. */
static bool needs_event(const struct yk_filter *filter, const struct yk_filter_node *node)
{
    if (filter->frame.as.evt.event == YK_EVENT_IDENTIFY) {
        return node->role == YK_ROLE_CONSUMER;
    }
    return filter->target.size > 0 && (yk_id_equal(&filter->target, &node->id) ||
                                       yk_peers_find(node->peers, &filter->target) != NULL);
}

bool yk_filter_passes(const struct yk_filter *filter, const struct yk_filter_node *node)
{
    const struct yk_frame *frame = &filter->frame;

    if (yk_id_equal(&frame->origin, &node->id)) {
        return true; /* even a stale frame can reveal an ID conflict */
    }
    if (!filter->is_accepted) {
        return false;
    }
    switch (frame->type) {
    case YK_TYPE_ANN:
        return needs_announcement(frame, node);
    case YK_TYPE_BYE:
        return yk_peers_find(node->peers, &frame->origin) != NULL;
    case YK_TYPE_INTENT:
        return yk_id_equal(&filter->target, &node->id);
    case YK_TYPE_EVT:
        return needs_event(filter, node);
    case YK_TYPE_ACK:
    case YK_TYPE_NONE:
    case YK_TYPE_END:
        break;
    }
    return false;
}

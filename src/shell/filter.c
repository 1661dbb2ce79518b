#include "shell/filter.h"

#include <string.h>

#include "core/wire/node_event.h"

size_t yk_filter_memory(uint32_t tracked)
{
    return yk_table_memory(tracked, sizeof(struct yk_announced));
}

void yk_filter_init(struct yk_filter *filter, void *memory, uint32_t tracked, uint64_t hash_seed)
{
    yk_table_init(&filter->announced, memory, tracked, sizeof(struct yk_announced), hash_seed);
}

static struct yk_node_type find_type(const void *self, const struct yk_id *id, yk_time now)
{
    const struct yk_filter *filter = self;
    const struct yk_announced *record = yk_table_find(&filter->announced, id);

    return record != NULL && now < record->at + YK_PEER_FORGET
               ? record->type
               : (struct yk_node_type){.role = YK_ROLE_NONE};
}

struct yk_directory yk_filter_directory(const struct yk_filter *filter)
{
    return (struct yk_directory){find_type, filter};
}

void yk_filter_follow(struct yk_filter_node *node, const struct yk_node_view *view)
{
    node->is_comparing_clocks = view->listening;
    node->source = view->pairing->producer;
    node->fallback = view->settings->fallback;
}

void yk_filter_forget_frames(struct yk_filter *filter)
{
    for (struct yk_announced *record = yk_table_oldest(&filter->announced); record != NULL;
         record = yk_table_next(&filter->announced, record)) {
        record->size = 0;
    }
}

static struct yk_announced *newest_record(struct yk_table *table, const struct yk_id *id)
{
    struct yk_announced *record = yk_table_find(table, id);

    if (record != NULL) {
        yk_table_touch(table, record);
        return record;
    }
    if (table->count == table->capacity) {
        yk_table_remove(table, yk_table_eviction_candidate(table));
    }
    return yk_table_add(table, id);
}

static void read_announcement(struct yk_filter *filter, struct yk_slice bytes,
                              struct yk_address from, yk_time now)
{
    const struct yk_ann *ann = &filter->frame.as.ann;
    struct yk_announced *record = newest_record(&filter->announced, &filter->frame.origin);

    filter->has_new_type = record->type.role != ann->role || record->type.kind != ann->kind;
    record->type = (struct yk_node_type){ann->role, ann->kind};
    filter->was_paired = record->paired;
    filter->was_showing = record->showing;
    record->paired = ann->role == YK_ROLE_CONSUMER ? ann->pairing.producer : (struct yk_id){0};
    record->showing = ann->traits.showing;
    record->at = now;
    record->from = from;
    record->size = ann->role == YK_ROLE_PRODUCER ? bytes.size : 0;
    memcpy(record->bytes, bytes.data, record->size);
}

/* An older announcement would make a dead producer look alive for too long. */
static void read_intent(struct yk_filter *filter, yk_time now)
{
    const struct yk_intent *intent = &filter->frame.as.intent;
    const struct yk_announced *record = yk_table_find(&filter->announced, &intent->producer);

    filter->target = intent->consumer;
    filter->producer.size = 0;
    if (record != NULL && now - record->at <= YK_LISTEN_TIME) {
        filter->producer = *record;
    }
}

/* After a bye, the sender's announcement is wrong. After any other frame that a consumer may have
 * received, it would count as a replay. */
static void withdraw_announcement(struct yk_filter *filter)
{
    const struct yk_frame *frame = &filter->frame;
    struct yk_announced *record = yk_table_find(&filter->announced, &frame->origin);

    if (record != NULL &&
        (frame->type == YK_TYPE_BYE || filter->target.size > 0 ||
         (frame->type == YK_TYPE_EVT && frame->as.evt.event == YK_EVENT_IDENTIFY))) {
        record->size = 0;
    }
}

static bool read_event_target(const struct yk_frame *frame, struct yk_id *target)
{
    struct yk_settings settings;

    return frame->type == YK_TYPE_EVT && frame->as.evt.event == YK_EVENT_SET
               ? yk_set_event_read(frame->as.evt.detail, target, &settings)
               : yk_removed_event_read(frame, target) || yk_announce_event_read(frame, target);
}

bool yk_filter_read(struct yk_filter *filter, struct yk_slice bytes, struct yk_address from,
                    enum yk_drop drop, yk_time now)
{
    struct yk_frame *frame = &filter->frame;

    if (!yk_drop_is_verified(drop) ||
        yk_frame_read_envelope(&filter->decoder, bytes, YK_PATH_AUTO, frame) != YK_DROP_NONE ||
        !yk_frame_read_body(&filter->decoder, frame)) {
        return false;
    }
    filter->is_accepted = drop == YK_DROP_NONE;
    if (!filter->is_accepted) {
        return true;
    }
    if (frame->type == YK_TYPE_ANN) {
        read_announcement(filter, bytes, from, now);
        return true;
    }
    if (frame->type == YK_TYPE_INTENT) {
        read_intent(filter, now);
    } else if (!read_event_target(frame, &filter->target)) {
        filter->target = (struct yk_id){0};
    }
    withdraw_announcement(filter);
    return true;
}

static bool follows(const struct yk_filter_node *consumer, const struct yk_id *producer)
{
    return yk_id_equal(producer, &consumer->source) || yk_id_equal(producer, &consumer->fallback) ||
           yk_id_equal(producer, &consumer->requested);
}

/* A producer hears the other producers, to detect equal streams; a switcher's inputs send none. It
 * hears its consumers up to the announcement in which they have left it. */
static bool needs_announcement(const struct yk_filter *filter, const struct yk_filter_node *node)
{
    const struct yk_ann *ann = &filter->frame.as.ann;

    if (node->is_comparing_clocks && node->peers->table.count < YK_FILTER_CLOCK_PEERS) {
        return true;
    }
    if (filter->has_new_type && yk_peers_find(node->peers, &filter->frame.origin) != NULL) {
        return true; /* a node trusts its own record more than the directory */
    }
    if (node->role == YK_ROLE_CONSUMER) {
        return follows(node, &filter->frame.origin);
    }
    return (ann->role == YK_ROLE_PRODUCER && ann->traits.system.size == 0) ||
           yk_id_equal(&ann->pairing.producer, &node->id) ||
           yk_id_equal(&ann->traits.showing, &node->id) ||
           yk_id_equal(&filter->was_paired, &node->id) ||
           yk_id_equal(&filter->was_showing, &node->id);
}

/* A node resends the settings of the peers that it hears, unless another node was faster. So it
 * needs their `set` and `removed` events as well as its own. */
static bool needs_event(const struct yk_filter *filter, const struct yk_filter_node *node)
{
    if (filter->frame.as.evt.event == YK_EVENT_IDENTIFY) {
        return node->role == YK_ROLE_CONSUMER;
    }
    return filter->target.size > 0 && (yk_id_equal(&filter->target, &node->id) ||
                                       yk_peers_find(node->peers, &filter->target) != NULL);
}

/* The node has the higher numbers of a copy of its source, and must know that the original still runs. */
static bool is_from_twin(const struct yk_frame *frame, const struct yk_filter_node *node)
{
    const struct yk_peer *peer = yk_peers_find(node->peers, &frame->origin);

    return frame->type == YK_TYPE_ANN && follows(node, &frame->origin) && peer != NULL &&
           peer->presence == YK_PRESENCE_LIVE && yk_peer_is_other_host(peer, &frame->as.ann);
}

bool yk_filter_passes(const struct yk_filter *filter, const struct yk_filter_node *node)
{
    const struct yk_frame *frame = &filter->frame;

    if (yk_id_equal(&frame->origin, &node->id)) {
        return true; /* even a stale frame can reveal an ID conflict */
    }
    if (!filter->is_accepted) {
        return is_from_twin(frame, node);
    }
    switch (frame->type) {
    case YK_TYPE_ANN:
        return needs_announcement(filter, node);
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

const struct yk_announced *yk_filter_introduce(const struct yk_filter *filter,
                                               struct yk_filter_node *node)
{
    const struct yk_id *producer = &filter->frame.as.intent.producer;
    bool is_new;

    if (!filter->is_accepted || filter->frame.type != YK_TYPE_INTENT ||
        node->role != YK_ROLE_CONSUMER || !yk_id_equal(&filter->target, &node->id)) {
        return NULL;
    }
    is_new = !follows(node, producer);
    node->requested = *producer;
    return is_new && filter->producer.size > 0 ? &filter->producer : NULL;
}

#include "core/node/node_internal.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "core/node/announce.h"

static void current_status(const struct yk_node *node, struct yk_status_text *status)
{
    if (yk_node_is_consumer(node)) {
        yk_consumer_status(&node->consumer, status);
    } else {
        yk_producer_status(&node->producer, status);
    }
    status->faults = yk_faults_merge(status->faults, node->announced_trait_faults);
    if (yk_barrier_is_failing(&node->barrier, node->outbox.now)) {
        yk_faults_add(&status->faults, YK_FAULT_STATE_NOT_SAVED);
    }
    if (node->own_settings.retry_delay != 0) {
        yk_faults_add(&status->faults, YK_FAULT_SETTINGS_NOT_SAVED);
    }
}

static void report_transition(struct yk_node *node, enum yk_state before,
                              const struct yk_status_text *now)
{
    const struct yk_id *producer = NULL;
    bool unpaired = false;

    if (yk_node_is_consumer(node)) {
        producer = &node->consumer.pairing.producer;
        unpaired = producer->size == 0;
    }
    if (unpaired) {
        if (before == YK_STATE_ACTIVE) {
            yk_outbox_event(&node->outbox, YK_EVENT_MEDIA_DOWN, NULL, (struct yk_slice){NULL, 0});
        }
    } else if (now->state == YK_STATE_ACTIVE) {
        yk_outbox_event(&node->outbox, YK_EVENT_MEDIA_UP, producer,
                        (struct yk_slice){now->evidence, now->evidence_size});
    } else if (now->state == YK_STATE_PENDING) {
        yk_outbox_event(&node->outbox, YK_EVENT_MEDIA_PENDING, producer,
                        (struct yk_slice){now->err, now->err_size});
    } /* errors are reported where they occur */
}

static void publish_state(struct yk_node *node)
{
    enum yk_state before = node->published.state;
    yk_faults urgent_before = yk_faults_in(node->published.faults, YK_IS_URGENT);

    current_status(node, &node->published);
    if (node->announced &&
        !yk_faults_equal(yk_faults_in(node->published.faults, YK_IS_URGENT), urgent_before)) {
        yk_node_announce_by(node, node->outbox.now);
    }
    if (node->announced && node->published.state != before) {
        node->announce_pending = true;
        report_transition(node, before, &node->published);
    }
}

/* When the first announcement is due: after a random delay, which grows with the number of other
 * nodes that are starting too. */
static yk_time first_announce_due(const struct yk_node *node)
{
    yk_time spread = node->options.start_spread;

    if (node->ready_at == YK_TIME_NEVER) {
        return YK_TIME_NEVER;
    }
    spread += spread * node->site.peers.live_count / YK_START_SPREAD_PEERS;
    spread = spread < YK_ANN_INTERVAL ? spread : YK_ANN_INTERVAL;
    return node->ready_at + spread * node->turn / (UINT16_MAX + 1);
}

void yk_node_start_announcing(struct yk_node *node)
{
    if (node->announced) {
        return;
    }
    node->announced = true;
    node->announce_pending = true;
    yk_outbox_event(&node->outbox, YK_EVENT_STARTED, NULL, (struct yk_slice){NULL, 0});
    report_transition(node, YK_STATE_NONE, &node->published);
}

static bool drops_differ(const struct yk_node *node)
{
    for (int drop = YK_DROP_NONE + 1; drop < YK_DROP_DUP; drop++) {
        if (node->site.receiver.drops[drop] != node->drops_reported[drop]) {
            return true;
        }
    }
    return false;
}

static void report_drops(struct yk_node *node)
{
    static const enum yk_drop in_key_order[] = {YK_DROP_AUTH, YK_DROP_MALFORMED, YK_DROP_OVERSIZE,
                                                YK_DROP_STALE, YK_DROP_VERSION};
    uint8_t bytes[256];
    struct yk_json_writer writer;

    yk_json_writer_init(&writer, bytes, sizeof bytes);
    yk_json_open(&writer, '{');
    for (size_t i = 0; i < sizeof in_key_order / sizeof *in_key_order; i++) {
        yk_json_key(&writer, yk_drop_name(in_key_order[i]));
        yk_json_unsigned(&writer, node->site.receiver.drops[in_key_order[i]]);
    }
    yk_json_close(&writer, '}');
    memcpy(node->drops_reported, node->site.receiver.drops, sizeof node->drops_reported);
    node->drops_reported_at = node->outbox.now;
    node->drops_due = YK_TIME_NEVER;

    struct yk_slice detail = {bytes, writer.size};

    yk_outbox_event_raw(&node->outbox, YK_EVENT_RX_DROP, detail, detail);
}

/* Reports the drop counters soon after the first drop, then at most once per interval
 * (docs/protocol.md#evt). */
static void publish_drops(struct yk_node *node)
{
    if (node->drops_due == YK_TIME_NEVER && drops_differ(node)) {
        yk_time earliest = node->drops_reported_at + YK_ANN_INTERVAL;

        node->drops_due = earliest > node->outbox.now ? earliest : node->outbox.now;
    }
    if (node->outbox.now >= node->drops_due) {
        report_drops(node);
    }
}

/* Runs as often as we announce: in that time every live peer has announced too. */
static void check_clocks(struct yk_node *node)
{
    const struct yk_clocks *clocks = &node->clocks.clocks;
    char text[64] = "";
    int size = 0;

    if (!yk_clock_check_update(&node->clocks, &node->site.peers, node->outbox.wall.at,
                               node->outbox.now)) {
        return;
    }
    if (node->clocks.is_reported) {
        size = snprintf(text, sizeof text, "%" PRIu64 " s %s the median of %u",
                        yk_clock_distance(clocks->ahead_ms) / YK_SECOND,
                        clocks->ahead_ms > 0 ? "ahead of" : "behind", clocks->peers);
    }
    yk_outbox_note(&node->outbox,
                   node->clocks.is_reported ? YK_NOTE_CLOCK_APART : YK_NOTE_CLOCK_LEVEL, NULL,
                   (struct yk_slice){(const uint8_t *)text, (size_t)size});
}

yk_time yk_node_return_time(const struct yk_node *node, yk_time among_few)
{
    yk_time time = among_few * (1 + node->site.peers.table.count / YK_RETURN_CROWD);

    return time < YK_ANN_INTERVAL ? time : YK_ANN_INTERVAL;
}

static yk_time until_next(struct yk_node *node)
{
    if (node->return_announces_left > 0) {
        node->return_announces_left--;
    }
    return node->return_announces_left > 0
               ? yk_node_return_time(node, YK_RETURN_APART)
               : yk_rng_between(&node->rng, YK_ANN_INTERVAL - YK_ANN_INTERVAL / 4,
                                YK_ANN_INTERVAL + YK_ANN_INTERVAL / 4);
}

static void announce(struct yk_node *node)
{
    const struct yk_pairing *pairing = yk_node_is_consumer(node) ? &node->consumer.pairing : NULL;

    if (!yk_announce(&node->outbox, &node->options, pairing, &node->published, &node->extras,
                     node->wants_key_frame)) {
        node->announce_pending = true; /* announced when sequence numbers are available again */
    }
    node->wants_key_frame = false;
    node->extras.answers[0] = '\0';
    if (pairing != NULL) { /* we may have missed an intent ourselves */
        yk_intents_consumer_at(&node->intents, &node->options.id, &pairing->version,
                               node->outbox.now,
                               yk_rng_between(&node->rng, YK_REISSUE_MIN, YK_REISSUE_MAX));
    }
    if (node->outbox.now >= node->announced_at + YK_ANN_INTERVAL - YK_ANN_INTERVAL / 4) {
        node->requested = 0;
    }
    node->announced_at = node->outbox.now;
    node->marked_seq = node->outbox.sequence.next;
    node->announce_due = node->outbox.now + until_next(node);
}

void yk_node_announce_by(struct yk_node *node, yk_time due)
{
    yk_time earliest = node->announced_at + YK_CATCH_UP;

    due = due > earliest ? due : earliest;
    node->announce_due = due < node->announce_due ? due : node->announce_due;
}

void yk_node_announce_on_request(struct yk_node *node)
{
    yk_time due = node->announce_due;

    if (node->requested < YK_REQUESTED_MAX) {
        yk_node_announce_by(node, node->outbox.now);
        node->requested += node->announce_due != due;
    }
}

void yk_node_request_key_frame(struct yk_node *node)
{
    enum yk_state state = node->published.state;

    /* A screen is pending after an outage. One with a fallback changes streams in any state. */
    if (yk_node_is_consumer(node) && (state == YK_STATE_ACTIVE || state == YK_STATE_PENDING ||
                                      node->extras.settings.fallback.size > 0)) {
        node->wants_key_frame = true;
        yk_node_announce_by(node, node->outbox.now);
    }
}

static void publish_announcement(struct yk_node *node)
{
    bool can_send = yk_sequence_left(&node->outbox.sequence) > 0;

    if (node->outbox.now >= node->announce_due || (node->announce_pending && can_send)) {
        node->announce_pending = false;
        announce(node);
        check_clocks(node);
    }
}

/* Logs each of the two warnings once, when its cause begins. */
static void publish_warnings(struct yk_node *node)
{
    bool ahead = yk_node_is_clock_ahead(node);
    /* before the first reservation every node is mute for a moment */
    bool mute = node->outbox.mute && node->ready_at != YK_TIME_NEVER;

    if (ahead && !node->clock_ahead_reported) {
        yk_outbox_note(
            &node->outbox, YK_NOTE_CLOCK_AHEAD, NULL,
            yk_slice_of(node->ahead_of_clock ? "of the local clock" : "of every peer's clock"));
    }
    node->clock_ahead_reported = ahead;
    if (mute && !node->mute_reported) {
        yk_outbox_note(&node->outbox, YK_NOTE_SEQ_EXHAUSTED, NULL, (struct yk_slice){NULL, 0});
    }
    node->mute_reported = mute;
}

bool yk_node_is_clock_ahead(const struct yk_node *node)
{
    if (node->received_level_at == 0 && node->received_behind_at == 0) {
        return node->ahead_of_clock;
    }
    /* Our own clock may be the wrong one. A peer that would accept our next
     * frame is better proof. */
    return node->received_behind_at != 0 &&
           (node->received_level_at == 0 ||
            node->received_behind_at > node->received_level_at + 2 * YK_PEER_TIMEOUT);
}

void yk_node_publish(struct yk_node *node)
{
    if (node->stopping) {
        return;
    }
    publish_state(node);
    if (!node->announced && node->outbox.now >= first_announce_due(node)) {
        yk_node_start_announcing(node);
    }
    if (node->announced) {
        publish_drops(node);
        publish_announcement(node);
    }
    publish_warnings(node);
}

yk_time yk_node_publish_deadline(const struct yk_node *node)
{
    if (node->stopping) {
        return YK_TIME_NEVER;
    }
    if (!node->announced) {
        return first_announce_due(node);
    }
    return node->announce_due < node->drops_due ? node->announce_due : node->drops_due;
}

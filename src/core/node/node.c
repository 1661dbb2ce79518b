#include "core/node/node.h"

#include <assert.h>
#include <string.h>

#include "core/node/announce.h"
#include "core/node/node_internal.h"
#include "core/wire/times.h"

static const struct yk_attachment *attachment_of_const(const struct yk_node *node)
{
    return yk_node_is_consumer(node) ? &node->consumer.attachment : &node->producer.attachment;
}

static struct yk_attachment *attachment_of(struct yk_node *node)
{
    return (struct yk_attachment *)attachment_of_const(node);
}

/* The pairing in effect. A producer only keeps what its state file had. */
static const struct yk_pairing *saved_pairing(const struct yk_node *node)
{
    return yk_node_is_consumer(node) ? &node->consumer.pairing : &node->restored;
}

size_t yk_node_memory(uint32_t tracked)
{
    return yk_aligned(sizeof(struct yk_node)) + yk_aligned(yk_site_memory(tracked)) +
           yk_aligned(yk_intents_memory(tracked)) + yk_aligned(yk_settings_cache_memory(tracked));
}

static struct yk_slice keep(uint8_t *to, size_t capacity, struct yk_slice from)
{
    assert(from.size <= capacity);
    if (from.size > 0) {
        memcpy(to, from.data, from.size);
    }
    return (struct yk_slice){to, from.size};
}

struct yk_node *yk_node_init(void *memory, const struct yk_node_options *options)
{
    struct yk_node *node = memory;
    uint8_t *rest = (uint8_t *)memory + yk_aligned(sizeof *node);
    uint32_t tracked = options->tracked;
    struct yk_wall unknown = {0, 0};

    node->options = *options;
    node->options.name = keep(node->name, sizeof node->name, options->name);
    node->configured_name = node->options.name;
    node->options.media = keep(node->media, sizeof node->media, options->media);
    node->rng.state = options->seed;
    yk_site_init(&node->site, rest, tracked, options->auth, unknown, yk_rng_next(&node->rng));
    node->site.self = options->id;
    rest += yk_aligned(yk_site_memory(tracked));
    yk_intents_init(&node->intents, rest, tracked, yk_rng_next(&node->rng));
    rest += yk_aligned(yk_intents_memory(tracked));
    yk_settings_cache_init(&node->settings_cache, rest, tracked, node->intents.table.seed);
    yk_barrier_init(&node->barrier);
    node->outbox.origin = &node->options.id;
    node->outbox.auth = options->auth;
    node->drops_due = node->stop_due = node->clocks.since = node->ready_at = YK_TIME_NEVER;
    node->message_timer.due = YK_TIME_NEVER;
    return node;
}

static void note_run_end(struct yk_node *node, uint64_t unix_ns)
{
    int64_t ms = (int64_t)(unix_ns / YK_MS);

    node->last_run_end_ms = ms > node->last_run_end_ms ? ms : node->last_run_end_ms;
}

static void set_wall(struct yk_node *node, int64_t wall_ns)
{
    note_run_end(node, yk_wall_at(&node->outbox.wall, node->outbox.now));
    note_run_end(node, wall_ns > 0 ? (uint64_t)wall_ns : 0);
    node->site.receiver.wall = node->outbox.wall = (struct yk_wall){wall_ns, node->outbox.now};
    node->ahead_of_clock = node->outbox.sequence.next >
                           yk_wall_at(&node->outbox.wall, node->outbox.now) + YK_SEQ_FUTURE;
}

static void start(struct yk_node *node, int64_t wall_ns, const struct yk_durable *state)
{
    yk_sequence_start(&node->outbox.sequence, state->seq, node->listening ? 0 : wall_ns);
    node->site.receiver.seq_floor = state->seq;
    node->restored = state->pairing;
    node->outbox.wall = (struct yk_wall){wall_ns, node->outbox.now};
    set_wall(node, wall_ns);
    /* the clock may have been ahead during an earlier run */
    note_run_end(node, node->outbox.sequence.first);
    if (yk_node_is_consumer(node)) {
        yk_node_pin(node, &state->pairing.producer);
    }
}

/* Starts the consumer or producer. The pairing from the state file is saved already, so the driver
 * does not wait for the disk; announcements wait until sequence numbers are reserved. */
static void start_role(struct yk_node *node)
{
    if (yk_node_is_consumer(node)) {
        yk_consumer_start(&node->consumer, &node->options.id, node->options.kind, &node->restored,
                          &node->outbox);
    } else {
        yk_producer_start(&node->producer, &node->options.id, node->options.media, &node->outbox);
    }
}

/* Reserves the first numbers, by the peers' time where our clock is ahead of it. Their time serves
 * for nothing else: if theirs is the wrong one, we would drop the frames of all others. */
static void stop_listening(struct yk_node *node)
{
    uint64_t wall_ns = yk_wall_at(&node->outbox.wall, node->outbox.now);
    uint64_t saved_bound = node->outbox.sequence.first - 1;
    struct yk_clocks clocks;
    yk_time ahead;

    if (!node->listening || node->outbox.now < node->listen_until) {
        return;
    }
    yk_clocks_compare(&clocks, &node->site.peers, node->outbox.wall.at);
    ahead = yk_clock_distance(clocks.ahead_ms);
    if (clocks.ahead_ms > 0 && ahead > YK_CLOCK_APART) {
        wall_ns = ahead < wall_ns ? wall_ns - ahead : 0;
    }
    yk_sequence_start(&node->outbox.sequence, saved_bound, (int64_t)wall_ns);
    node->listening = node->outbox.mute = false;
}

static void persisted(struct yk_node *node, bool ok)
{
    struct yk_intent intent;
    enum yk_save_outcome outcome = yk_barrier_persisted(&node->barrier, ok, &node->outbox, &intent);

    if (outcome == YK_SAVE_FAILED) {
        yk_outbox_note(&node->outbox, YK_NOTE_SAVE_FAILED, NULL, (struct yk_slice){NULL, 0});
        return;
    }
    node->site.receiver.seq_floor = node->outbox.sequence.bound;
    if (node->outbox.mute) { /* a frame could not be sent: announce the present state */
        node->outbox.mute = false;
        node->announce_pending = true;
    }
    if (node->ready_at == YK_TIME_NEVER) {
        node->ready_at = node->outbox.now;
        node->turn = (uint16_t)yk_rng_next(&node->rng);
    }
    if (outcome == YK_SAVE_COMMITTED && !node->stopping) { /* else it counts from the next start */
        yk_node_start_announcing(node);
        yk_node_commit(node, &intent);
    }
}

/* Announces new media at once. Media that fits no frame is announced as none; at startup the
 * shell refuses such media. */
static void set_media(struct yk_node *node, struct yk_slice media)
{
    struct yk_node_options options = node->options;
    size_t over;

    options.name = node->configured_name;
    options.media = media;
    if (yk_node_is_consumer(node) || yk_slice_equal(media, node->options.media)) {
        return;
    }
    if (media.size > sizeof node->media || !yk_node_fits(&options, &over)) {
        media.size = 0;
    }
    node->options.media = keep(node->media, sizeof node->media, media);
    yk_node_update_extras(node);
    node->announce_pending = true;
}

/* Ignores a name that fits no frame; at startup the shell refuses such a name. */
static void set_name(struct yk_node *node, struct yk_slice name)
{
    struct yk_node_options options = node->options;

    options.name = name;
    if (yk_node_fits(&options, &(size_t){0})) {
        node->configured_name = keep(node->name, sizeof node->name, name);
        yk_node_update_extras(node);
        node->announce_pending = true;
    }
}

/* After a switch restarts, many hosts return at the same time, so each waits for a random time. */
static void on_network_restored(struct yk_node *node)
{
    if (node->listening) {
        node->listen_until = node->outbox.now + YK_START_LISTEN;
    }
    node->return_announces_left = YK_RETURN_TIMES;
    yk_node_announce_by(
        node, node->outbox.now +
                  yk_rng_between(&node->rng, 0, yk_node_return_time(node, YK_RETURN_JITTER)));
}

static void tick(struct yk_node *node)
{
    stop_listening(node);
    yk_node_on_timeout(node);
    if (yk_node_is_consumer(node)) {
        yk_consumer_tick(&node->consumer, node->extras.settings.fallback.size > 0, &node->outbox);
    } else {
        yk_producer_tick(&node->producer, &node->site.peers, &node->outbox);
    }
}

static void stop(struct yk_node *node)
{
    if (node->stopping) {
        return;
    }
    node->stopping = true;
    node->stop_due = node->outbox.now + node->options.stop_limit;
    node->producer.key_frame_due = YK_TIME_NEVER;
    yk_outbox_event(&node->outbox, YK_EVENT_STOPPING, NULL, (struct yk_slice){NULL, 0});
    yk_attachment_demand_release(attachment_of(node), YK_DETACH_STOP, &node->outbox);
}

/* Ends the node when the driver has released everything, has failed to, or the
 * time limit has passed. */
static void finish_stop(struct yk_node *node)
{
    enum yk_attachment_phase phase = attachment_of(node)->phase;

    if (node->stopping && !node->stopped &&
        (phase == YK_ATTACHMENT_FREE || phase == YK_ATTACHMENT_STUCK ||
         node->outbox.now >= node->stop_due)) {
        struct yk_frame bye = {.type = YK_TYPE_BYE};

        node->stopped = true;
        yk_outbox_send(&node->outbox, &bye);
        yk_outbox_stopped(&node->outbox);
    }
}

static void on_start(struct yk_node *node, const struct yk_input *input)
{
    node->listening = input->as.start.state_age > YK_START_DOUBT;
    start(node, input->as.start.wall_ns, &input->as.start.state);
    yk_own_settings_start(&node->own_settings, input->as.start.settings);
    node->listen_until =
        input->as.start.is_offline ? YK_TIME_NEVER : node->outbox.now + YK_START_LISTEN;
    start_role(node);
}

static void on_clock_step(struct yk_node *node, int64_t wall_ns, bool is_trusted)
{
    set_wall(node, wall_ns);
    if (is_trusted) {
        /* Where the state file does not survive a reboot, only the time exceeds the last run. */
        yk_sequence_skip(&node->outbox.sequence, yk_wall_at(&node->outbox.wall, node->outbox.now));
    }
    /* A save gives the state file a time by the new clock, for the next start. */
    yk_sequence_skip(&node->outbox.sequence, node->outbox.sequence.bound);
    /* with the new time; after a suspend, this also shows the others that we are back */
    node->announce_pending = true;
}

static void on_report(struct yk_node *node, const struct yk_input *input)
{
    struct yk_consumer *consumer = &node->consumer;

    yk_attachment_report(
        attachment_of(node), input->as.report.generation, input->as.report.status,
        (struct yk_report_detail){input->as.report.detail, input->as.report.faults}, &node->outbox);
    if (yk_node_is_consumer(node) && !node->stopping) { /* a picture that it kept may have ended */
        yk_consumer_peer_changed(consumer, &consumer->pairing.producer, &node->site.peers,
                                 &node->outbox);
    }
}

static void handle(struct yk_node *node, const struct yk_input *input)
{
    switch (input->kind) {
    case YK_INPUT_START:
        on_start(node, input);
        break;
    case YK_INPUT_DATAGRAM:
        if (!node->stopping) {
            yk_node_receive(node, input->as.datagram.bytes, input->as.datagram.from);
        }
        break;
    case YK_INPUT_TICK:
        tick(node);
        break;
    case YK_INPUT_WALL:
        on_clock_step(node, input->as.wall.wall_ns, input->as.wall.is_trusted);
        break;
    case YK_INPUT_RETURN:
        on_network_restored(node);
        break;
    case YK_INPUT_RESUME:
        yk_peers_resume(&node->site.peers, input->as.resume.due, input->now);
        break;
    case YK_INPUT_PERSISTED:
        persisted(node, input->as.persisted.ok);
        break;
    case YK_INPUT_REPORT:
        on_report(node, input);
        break;
    case YK_INPUT_TRAITS:
        yk_node_set_traits(node, input->as.traits.traits, input->as.traits.faults);
        break;
    case YK_INPUT_SETTINGS_SAVED:
        yk_node_settings_saved(node, input->as.settings_saved.ok);
        break;
    case YK_INPUT_MEDIA:
        set_media(node, input->as.media.bytes);
        break;
    case YK_INPUT_NAME:
        set_name(node, input->as.name);
        break;
    case YK_INPUT_IDENTIFIED:
        yk_identify_shown(&node->identify, &node->outbox);
        break;
    case YK_INPUT_DAMAGE:
        yk_node_request_key_frame(node);
        break;
    case YK_INPUT_STOP:
        stop(node);
        break;
    }
}

void yk_node_step(struct yk_node *node, const struct yk_input *input, struct yk_effects *effects)
{
    assert(!node->stopped);
    yk_outbox_begin(&node->outbox, effects, input->now);
    if (input->kind == YK_INPUT_PERSISTED &&
        !yk_barrier_awaits(&node->barrier, input->as.persisted.request)) {
        /* Feedback about an unknown or earlier save is ignored, and nothing else is done. */
        return;
    }
    handle(node, input);
    if (!node->stopping && !node->listening) {
        yk_barrier_pump(&node->barrier, saved_pairing(node), &node->outbox);
    }
    if (!node->stopping) {
        yk_node_time_message(node);
        yk_own_settings_pump(&node->own_settings, &node->outbox);
    }
    yk_node_publish(node);
    if (yk_node_is_consumer(node)) {
        yk_attachment_announced(&node->consumer.attachment, &node->outbox);
    }
    finish_stop(node);
}

yk_time yk_node_deadline(const struct yk_node *node)
{
    yk_time due = yk_node_publish_deadline(node);

    if (node->stopped) {
        return YK_TIME_NEVER;
    }
    due = yk_earlier(due, yk_attachment_deadline(attachment_of_const(node)));
    due = yk_earlier(due, yk_node_is_consumer(node) ? YK_TIME_NEVER : node->producer.key_frame_due);
    due = yk_earlier(due, yk_site_deadline(&node->site));
    due = yk_earlier(due, yk_intents_deadline(&node->intents));
    due = yk_earlier(due, yk_settings_cache_deadline(&node->settings_cache));
    due = yk_earlier(due, yk_node_conflict_deadline(node));
    due = yk_earlier(due, node->stop_due);
    due = yk_earlier(due, node->listening ? node->listen_until : YK_TIME_NEVER);
    if (node->stopping) {
        return due;
    }
    due = yk_earlier(due, node->message_timer.due);
    due = yk_earlier(due, yk_own_settings_deadline(&node->own_settings));
    return yk_earlier(due, yk_barrier_deadline(&node->barrier));
}

void yk_node_view(const struct yk_node *node, struct yk_node_view *view)
{
    const struct yk_attachment *attachment = attachment_of_const(node);

    *view = (struct yk_node_view){
        .options = &node->options,
        .alias = node->extras.alias,
        .state = node->published.state,
        .faults = node->published.faults,
        .err = {node->published.err, node->published.err_size},
        .evidence = {node->published.evidence, node->published.evidence_size},
        .is_attached = attachment->phase == YK_ATTACHMENT_ATTACHED,
        .tune_until = node->tune_until,
        .pairing = saved_pairing(node),
        .drops = node->site.receiver.drops,
        .accepted = node->site.receiver.drops[YK_DROP_NONE] - node->own_received,
        .seq_bound = node->outbox.sequence.bound,
        .seq_left = yk_sequence_left(&node->outbox.sequence),
        .listening = node->listening,
        .clock_ahead = yk_node_is_clock_ahead(node),
        .clocks = node->clocks.is_reported ? &node->clocks.clocks : NULL,
        .id_conflict = node->id_conflict,
        .conflict_from = node->conflict_from,
        .stale_own = node->stale_own,
        .retry_at = attachment->retry.due,
        .generation = attachment->generation,
        .site = &node->site,
        .peers = &node->site.peers,
        .intents = &node->intents,
        .traits = &node->extras.traits,
        .settings = &node->extras.settings,
        .received = &node->own_settings.wanted,
        .message_until = node->message_timer.until,
        .settings_cache = &node->settings_cache,
    };
}

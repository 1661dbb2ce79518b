#include "monitor/history.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "core/wire/body_hash.h"
#include "core/wire/times.h"
#include "monitor/other_keys.h"

#define START_TIME (5 * YK_SECOND) /* yoke's encoder first listens for other senders */
/* When a clone stops, its original needs a peer timeout to notice, and then reserves new numbers. */
#define TWIN_TIME (3 * YK_PEER_TIMEOUT)

enum run {
    RUN_GOING,
    RUN_STOPPING, /* it has said so, in case its bye is lost */
    RUN_STARTING, /* it has sent `started` without either; its announcement may reveal a clone */
    RUN_BROKEN    /* it has restarted without a clean stop, which is not reported yet */
};

/* Each slot of the peer table has one. */
struct record {
    struct yk_id id;
    struct record *next_due;
    yk_time due;       /* 0: it is not in the queue */
    uint64_t digest;   /* of its last announcement */
    uint64_t changes;  /* the history's count when an announcement was last checked */
    yk_time heard_at;  /* its last announcement, on the listening clock; 0: none */
    bool is_meanwhile; /* what its next complete check finds may have happened in a gap */
    enum run run;
    uint8_t host[4]; /* RUN_STARTING: the address that it announced before */
    struct yk_history_node node;
};

struct yk_history {
    const struct yk_observer *observer;
    const struct yk_peers *peers;
    yk_history_listener *listener;
    void *owner;
    yk_time now;
    uint64_t changes; /* how often any node has changed or left */
    struct record *first_due, *last_due;
    struct yk_other_keys other_keys;
    struct yk_gap gap;
    struct record records[];
};

struct yk_history *yk_history_new(const struct yk_observer *observer, yk_history_listener *listener,
                                  void *owner)
{
    const struct yk_peers *peers = &observer->site.peers;
    struct yk_history *history =
        calloc(1, sizeof *history + peers->table.capacity * sizeof *history->records);

    if (history != NULL) {
        history->observer = observer;
        history->peers = peers;
        history->listener = listener;
        history->owner = owner;
    }
    return history;
}

static struct record *record_of(struct yk_history *history, const struct yk_peer *peer)
{
    struct record *record =
        &history->records[peer - (const struct yk_peer *)(void *)history->peers->table.records];

    if (!yk_id_equal(&record->id, &peer->entry.id)) {
        *record =
            (struct record){.id = peer->entry.id, .next_due = record->next_due, .due = record->due};
    }
    return record;
}

/* Checks the node in a moment, once for any number of calls. `peer` may be NULL. */
static void recheck(struct yk_history *history, const struct yk_peer *peer)
{
    struct record *record = peer != NULL ? record_of(history, peer) : NULL;

    if (record != NULL && record->due == 0) {
        record->due = history->now + YK_HISTORY_RECHECK_TIME;
        record->next_due = NULL;
        *(history->first_due != NULL ? &history->last_due->next_due : &history->first_due) = record;
        history->last_due = record;
    }
}

static void report(const struct yk_history *history, struct yk_history_entry entry,
                   enum yk_history_kind kind)
{
    entry.kind = kind;
    entry.now = history->now;
    history->listener(history->owner, &entry);
}

/* ---- what a silence says */

/* `peer` may be NULL. */
static enum yk_silence silence_of(struct yk_history *history, const struct yk_peer *peer)
{
    if (peer == NULL) {
        return YK_SILENCE_PLAIN;
    }
    return yk_gap_silence(&history->gap, peer, record_of(history, peer)->heard_at, history->now);
}

static bool awaits_twin(const struct yk_history *history, const struct yk_peer *peer)
{
    return peer->presence != YK_PRESENCE_LIVE && peer->source.is_two &&
           history->now < peer->last_ann + TWIN_TIME;
}

static bool is_any_hidden(struct yk_history *history)
{
    const struct yk_peer *peer = NULL;

    do {
        peer = yk_peers_next(history->peers, peer);
    } while (peer != NULL && silence_of(history, peer) != YK_SILENCE_HIDDEN);
    return peer != NULL;
}

static bool depends_on_others(enum yk_fault fault)
{
    return fault == YK_FAULT_SHARED_GROUP || fault == YK_FAULT_USB_IN_USE;
}

/* Finds the node's condition. False while that would rest on a silence that says nothing yet. */
static bool find_condition(struct yk_history *history, const struct yk_peer *peer,
                           struct yk_condition *condition)
{
    const struct yk_peers *peers = history->peers;
    const struct yk_peer *source = yk_peers_find(peers, &peer->pairing.producer);
    enum yk_fault reported = record_of(history, peer)->node.reported.picture.fault;
    bool is_live = peer->presence == YK_PRESENCE_LIVE;
    bool is_here = yk_gap_is_here(&history->gap, peer->source.address);
    bool may_be_unheard = is_here && yk_gap_is_recent(&history->gap, history->now);

    if (silence_of(history, peer) == YK_SILENCE_HIDDEN || awaits_twin(history, peer) ||
        (is_live && source != NULL && awaits_twin(history, source))) {
        return false;
    }
    if (is_live && peer->pairing.producer.size > 0 &&
        (source != NULL ? silence_of(history, source) == YK_SILENCE_HIDDEN : may_be_unheard)) {
        *condition = yk_condition_given(peers, peer, yk_verdict_without_source(peers, peer));
        return is_here;
    }
    *condition = yk_condition_of(peers, peer);

    /* A fault that other nodes have shown does not end because they are not heard. */
    bool is_from_others = depends_on_others(reported) || reported == YK_FAULT_SOURCE_SILENT ||
                          yk_fault_is(reported, YK_IS_OF_PAYLOAD);

    return !is_from_others || condition->verdict.fault != YK_FAULT_NONE || !is_any_hidden(history);
}

/* ---- the nodes */

/* A command's author is a random ID, but unlike a node, a command sends only its own intents. */
static struct yk_origin_parts author_of(const struct yk_history *history, const struct yk_id *id,
                                        const struct yk_version *version)
{
    const struct yk_operation *list[YK_OPERATIONS_MAX];
    struct yk_origin_parts author = yk_origin_parse(version->author.text);
    size_t count = yk_operations_of(&history->observer->operations, id, list);

    for (size_t i = 0; i < count && author.program == NULL; i++) {
        if (yk_version_compare(&list[i]->version, version) == 0 &&
            list[i]->outcome != YK_SEEN_AMBIGUOUS) {
            author = yk_origin_parse(list[i]->sender.text);
        }
    }
    return author;
}

static void complete_entry(void *owner, const struct yk_history_entry *of_node)
{
    struct yk_history *history = owner;
    struct yk_history_entry entry = *of_node;
    const struct record *record = record_of(history, entry.peer);

    entry.is_meanwhile = record->is_meanwhile;
    if (entry.kind == YK_HISTORY_RETURNED) {
        entry.is_unclean = record->run == RUN_BROKEN;
        if (yk_gap_excuses(&history->gap, entry.peer) &&
            record->node.reported.left_at < history->gap.ended_at) {
            entry.duration = 0;
        }
    }
    if (entry.is_switch) {
        entry.by = author_of(history, &entry.id, &entry.peer->pairing.version);
    }
    report(history, entry, entry.kind);
}

static void check(struct yk_history *history, const struct yk_peer *peer)
{
    const struct yk_history_check how = {.peers = history->peers,
                                         .now = history->now,
                                         .start_time = START_TIME,
                                         .listener = complete_entry,
                                         .owner = history};
    struct record *record = record_of(history, peer);
    struct yk_condition condition;

    if (!find_condition(history, peer, &condition)) {
        recheck(history, peer);
        return;
    }
    if (condition.verdict.fault != YK_FAULT_NONE &&
        silence_of(history, yk_peers_find(history->peers, &condition.verdict.node)) ==
            YK_SILENCE_UNDATED) {
        record->is_meanwhile = true;
    }
    if (record->run == RUN_BROKEN && record->node.reported.picture.is_live) {
        report(history,
               (struct yk_history_entry){
                   .id = peer->entry.id, .peer = peer, .condition = condition, .is_unclean = true},
               YK_HISTORY_RESTARTED);
    }
    if (yk_history_node_check(&record->node, &how, peer, condition)) {
        recheck(history, peer);
    } else {
        record->is_meanwhile = false;
    }
    if (silence_of(history, yk_peers_find(history->peers, &peer->pairing.producer)) ==
        YK_SILENCE_HIDDEN) {
        recheck(history, peer); /* its source may prove to be offline */
    }
    if (record->run == RUN_BROKEN && record->node.reported.picture.is_live) {
        record->run = RUN_GOING;
    }
}

/* A source's verdict reads all its screens, so their changes are collected for one check. */
static void check_with_partners(struct yk_history *history, const struct yk_peer *peer)
{
    const struct yk_peers *peers = history->peers;
    const struct yk_peer *source = yk_peers_find(peers, &peer->pairing.producer), *screen = NULL;

    if (source != NULL && !record_of(history, source)->node.reported.picture.is_live) {
        check(history, source); /* its return comes before that of its screens' picture */
    }
    recheck(history, yk_peers_find(peers, &record_of(history, peer)->node.reported.picture.source));
    recheck(history, source);
    recheck(history, yk_peers_with_media(peers, yk_peer_text(peer).media, peer));
    check(history, peer);
    while ((screen = yk_peers_next_paired(peers, &peer->entry.id, screen)) != NULL) {
        check(history, screen);
    }
}

static void on_announcement(struct yk_history *history, const struct yk_peer *peer)
{
    const struct yk_gap *gap = &history->gap;
    struct record *record = record_of(history, peer);
    enum yk_fault reported = record->node.reported.picture.fault;
    uint64_t digest = yk_body_hash(&history->observer->site.receiver.decoder) + peer->lacks_stream +
                      2U * peer->source.is_two;

    if (yk_gap_is_recent(gap, history->now) && yk_gap_excuses(gap, peer) &&
        record->heard_at <= gap->began_at) {
        record->is_meanwhile = true;
        record->digest = 0;
    }
    record->heard_at = yk_gap_clock(gap, history->now);
    if (record->run == RUN_STARTING) {
        bool is_same_host = memcmp(record->host, peer->traits.address.ip, sizeof record->host) == 0;

        record->run = is_same_host ? RUN_BROKEN : RUN_GOING;
        record->digest = 0;
    }
    history->changes += digest != record->digest;
    if (digest != record->digest ||
        (depends_on_others(reported) && record->changes != history->changes)) {
        record->digest = digest;
        record->changes = history->changes;
        check_with_partners(history, peer);
    }
}

static void on_set(struct yk_history *history, struct yk_slice detail)
{
    struct yk_settings values = {0};
    struct yk_id id;
    const struct yk_peer *screen =
        yk_set_event_read(detail, &id, &values) ? yk_peers_find(history->peers, &id) : NULL;

    if (screen != NULL && yk_setting_in(values.has_value, YK_SETTING_TILE)) {
        record_of(history, screen)->node.tile_due = history->now + YK_HISTORY_RECHECK_TIME;
    }
}

/* Neither a second sender nor a bye that a gap may have hidden makes a restart unclean. */
static void on_started(struct yk_history *history, const struct yk_peer *peer,
                       struct yk_address from)
{
    struct record *record = record_of(history, peer);
    bool is_same_sender =
        !peer->source.is_two && memcmp(peer->source.address.ip, from.ip, sizeof from.ip) == 0;
    bool may_have_stopped =
        peer->presence == YK_PRESENCE_GONE || record->run == RUN_STOPPING ||
        (yk_gap_covers(&history->gap, peer) && record->heard_at <= history->gap.began_at);

    record->run = is_same_sender && !may_have_stopped ? RUN_STARTING : RUN_GOING;
    memcpy(record->host, peer->traits.address.ip, sizeof record->host);
}

static void on_event(struct yk_history *history, const struct yk_received_frame *received)
{
    const struct yk_peer *peer = yk_peers_find(history->peers, &received->frame.origin);

    if (peer != NULL && received->frame.as.evt.event == YK_EVENT_STARTED) {
        on_started(history, peer, received->from);
    } else if (peer != NULL && received->frame.as.evt.event == YK_EVENT_STOPPING) {
        record_of(history, peer)->run = RUN_STOPPING;
    }
}

/* True if a gap may have hidden the answer. */
static bool may_be_answered(const struct yk_history *history, const struct yk_peer *screen,
                            const struct yk_operation *operation)
{
    return operation->outcome == YK_SEEN_UNANSWERED &&
           (yk_history_is_in_gap(history) || operation->asked < history->gap.ended_at) &&
           (screen == NULL || yk_gap_covers(&history->gap, screen));
}

static void on_change(struct yk_history *history, const struct yk_change *change)
{
    const struct yk_peer *peer = yk_peers_find(history->peers, &change->id);
    const struct yk_operation *operation = &change->operation;

    if (change->kind == YK_CHANGE_LOST || change->kind == YK_CHANGE_NODE_GONE) {
        record_of(history, peer)->digest = 0;
        history->changes++;
        check_with_partners(history, peer);
    } else if (change->event == YK_EVENT_SET) {
        on_set(history, change->detail);
    } else if (change->kind == YK_CHANGE_RETURNED &&
               record_of(history, peer)->run == RUN_STOPPING) {
        record_of(history, peer)->run = RUN_GOING;
    } else if (change->kind == YK_CHANGE_OPERATION &&
               (operation->outcome == YK_SEEN_REFUSED ||
                operation->outcome == YK_SEEN_UNANSWERED) &&
               !may_be_answered(history, peer, operation)) {
        const struct yk_history_entry entry = {
            .id = change->id,
            .operation = operation,
            .by = author_of(history, &change->id, &operation->version)};

        report(history, entry, YK_HISTORY_SWITCH_FAILED);
    }
}

static void on_other_key(struct yk_history *history, const struct yk_id *origin)
{
    if (yk_other_keys_note(&history->other_keys, origin, history->now)) {
        report(history, (struct yk_history_entry){.id = *origin}, YK_HISTORY_OTHER_KEY);
    }
}

/* ---- marks */

void yk_history_start(struct yk_history *history, yk_time now)
{
    history->now = now;
    report(history, (struct yk_history_entry){0}, YK_HISTORY_START);
}

bool yk_history_is_in_gap(const struct yk_history *history)
{
    return history->gap.state != YK_GAP_CLOSED;
}

void yk_history_gap(struct yk_history *history, enum yk_gap_cause cause, yk_time duration,
                    yk_time now)
{
    history->now = now;
    yk_gap_open(&history->gap, cause, now);
    report(history, (struct yk_history_entry){.gap = cause, .duration = duration}, YK_HISTORY_GAP);
}

void yk_history_network(struct yk_history *history, bool has_network, const uint8_t address[4],
                        yk_time now)
{
    if (!has_network && !yk_history_is_in_gap(history)) {
        yk_history_gap(history, YK_GAP_NETWORK, 0, now);
    }
    yk_gap_network(&history->gap, has_network, address, now);
}

static void end_gap(struct yk_history *history)
{
    yk_gap_close(&history->gap, history->now);
    report(history, (struct yk_history_entry){.gap = history->gap.cause}, YK_HISTORY_GAP_ENDED);
}

/* ---- entry points */

void yk_history_follow(struct yk_history *history, const struct yk_received_frame *received)
{
    const struct yk_observer *observer = history->observer;

    history->now = observer->now;
    if (received != NULL && yk_history_is_in_gap(history) &&
        yk_gap_receive(&history->gap, &observer->site.receiver, received, history->now)) {
        end_gap(history);
    }
    for (size_t i = 0; i < observer->change_count; i++) {
        on_change(history, &observer->changes[i]);
    }
    if (received == NULL || !received->has_envelope) {
        return;
    }
    if (received->verdict == YK_DROP_AUTH) {
        on_other_key(history, &received->frame.origin);
    } else if (received->verdict == YK_DROP_NONE && received->frame.type == YK_TYPE_ANN) {
        on_announcement(history, yk_peers_find(history->peers, &received->frame.origin));
    } else if (received->verdict == YK_DROP_NONE && received->frame.type == YK_TYPE_EVT) {
        on_event(history, received);
    }
}

yk_time yk_history_deadline(const struct yk_history *history)
{
    return yk_earlier(history->first_due != NULL ? history->first_due->due : YK_TIME_NEVER,
                      yk_gap_deadline(&history->gap));
}

void yk_history_tick(struct yk_history *history)
{
    struct record *record = history->first_due;

    history->now = yk_history_deadline(history);
    if (history->now == yk_gap_deadline(&history->gap)) {
        end_gap(history);
        return;
    }
    assert(record != NULL);
    history->first_due = record->next_due;
    record->due = 0;

    const struct yk_peer *peer = yk_peers_find(history->peers, &record->id);

    if (peer != NULL) {
        check(history, peer);
    }
}

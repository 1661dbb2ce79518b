#include "monitor/history.h"

#include <assert.h>
#include <stdlib.h>

#include "core/wire/body_hash.h"
#include "monitor/other_keys.h"

#define START_TIME (5 * YK_SECOND) /* yoke's encoder first listens for other senders */

/* Each slot of the peer table has one. */
struct record {
    struct yk_id id;
    struct record *next_due;
    yk_time due;      /* 0: it is not in the queue */
    uint64_t digest;  /* of its last announcement */
    uint64_t changes; /* the history's count when an announcement was last checked */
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

static void add_author(void *owner, const struct yk_history_entry *of_node)
{
    const struct yk_history *history = owner;
    struct yk_history_entry entry = *of_node;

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
                                         .listener = add_author,
                                         .owner = history};

    if (yk_history_node_check(&record_of(history, peer)->node, &how, peer,
                              yk_condition_of(history->peers, peer))) {
        recheck(history, peer);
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
    struct record *record = record_of(history, peer);
    enum yk_fault reported = record->node.reported.picture.fault;
    uint64_t digest = yk_body_hash(&history->observer->site.receiver.decoder) + peer->lacks_stream +
                      2U * peer->source.is_two;

    bool depends_on_others = reported == YK_FAULT_SHARED_GROUP || reported == YK_FAULT_USB_IN_USE;

    history->changes += digest != record->digest;
    if (digest != record->digest || (depends_on_others && record->changes != history->changes)) {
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
    } else if (change->kind == YK_CHANGE_OPERATION && (operation->outcome == YK_SEEN_REFUSED ||
                                                       operation->outcome == YK_SEEN_UNANSWERED)) {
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

void yk_history_follow(struct yk_history *history, const struct yk_received_frame *received)
{
    const struct yk_observer *observer = history->observer;

    history->now = observer->now;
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
    }
}

yk_time yk_history_deadline(const struct yk_history *history)
{
    return history->first_due != NULL ? history->first_due->due : YK_TIME_NEVER;
}

void yk_history_tick(struct yk_history *history)
{
    struct record *record = history->first_due;

    assert(record != NULL);
    history->first_due = record->next_due;
    history->now = record->due;
    record->due = 0;

    const struct yk_peer *peer = yk_peers_find(history->peers, &record->id);

    if (peer != NULL) {
        check(history, peer);
    }
}

#include "monitor/history.h"

#include <assert.h>
#include <stdlib.h>

#include "core/wire/allowance.h"
#include "core/wire/body_hash.h"

#define SETTLE_TIME (3 * YK_SECOND) /* longer than an ordinary switch, start or retry */
#define RECHECK_TIME YK_SECOND
#define STRANGERS_MAX 256 /* senders with another key that are remembered */
#define STRANGERS_BURST 10
#define STRANGERS_INTERVAL (60 * YK_SECOND)

/* What a node shows, or why it does not. */
struct picture {
    bool is_live;
    bool is_failing; /* a driver is being retried */
    enum yk_fault fault, cause;
    uint64_t version;
    struct yk_id source, fallback;
    struct yk_tile tile;
};

/* A difference from what was told, which has to last for `length`. */
struct delay {
    yk_time length, until; /* 0: there is none */
};

/* Each slot of the peer table has one. */
struct record {
    struct yk_id id;
    struct record *next_due;
    yk_time due;      /* 0: it is not in the queue */
    uint64_t digest;  /* of its last announcement */
    uint64_t version; /* of the pairing, at the last check */
    yk_time tile_due; /* until then, a tile that it was sent may be missing */
    struct delay picture_delay, warnings_delay;
    struct {
        bool has_appeared, is_muted;
        enum yk_off off;
        yk_time left_at;
        yk_faults warnings;
        struct picture picture;
    } told;
};

struct yk_history {
    const struct yk_observer *observer;
    const struct yk_peers *peers;
    yk_history_listener *listener;
    void *owner;
    yk_time now;
    struct record *first_due, *last_due;
    struct yk_allowance allowance;
    size_t stranger_count;
    struct yk_id strangers[STRANGERS_MAX]; /* a ring */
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
        record->due = history->now + RECHECK_TIME;
        record->next_due = NULL;
        *(history->first_due != NULL ? &history->last_due->next_due : &history->first_due) = record;
        history->last_due = record;
    }
}

static bool has_lasted(struct delay *delay, yk_time length, yk_time now)
{
    if (delay->length != length) {
        *delay = (struct delay){length, now + length};
    }
    if (now >= delay->until) {
        *delay = (struct delay){0};
    }
    return delay->length == 0;
}

static void tell(const struct yk_history *history, struct yk_history_entry entry,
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

/* ---- the picture */

static struct picture picture_of(const struct yk_peer *peer, const struct yk_node_verdict *verdict)
{
    bool is_live = peer->presence == YK_PRESENCE_LIVE;

    return (struct picture){.is_live = is_live,
                            .is_failing = is_live && verdict->impact >= YK_IMPACT_FAILED &&
                                          verdict->fault != YK_FAULT_SOURCE_OFFLINE,
                            .fault = verdict->fault,
                            .cause = verdict->cause,
                            .version = peer->pairing.version.n,
                            .source = peer->pairing.producer,
                            .fallback = verdict->fallback,
                            .tile = yk_peer_tile(peer)};
}

/* How long the picture has to differ from what was told, to be more than a passing state. */
static yk_time delay_of(const struct yk_history *history, const struct record *record,
                        const struct picture *picture, const struct yk_node_verdict *verdict)
{
    const struct picture *told = &record->told.picture;
    bool is_same_route = told->is_live && told->version == picture->version;

    if (!picture->is_live || (picture->fallback.size > 0 && told->fallback.size == 0)) {
        return 0;
    }
    if (!is_same_route && history->now < record->tile_due && !yk_tile_is_set(picture->tile)) {
        return RECHECK_TIME; /* a screen may save its pairing before its tile */
    }
    if (!is_same_route && picture->source.size > 0 &&
        yk_peers_find(history->peers, &picture->source) == NULL) {
        return SETTLE_TIME; /* it may only not have been heard yet */
    }
    if (verdict->impact >= YK_IMPACT_FAILED) {
        return 0;
    }
    if (is_same_route && told->is_failing) { /* an attempt takes a while to fail again */
        return verdict->impact == YK_IMPACT_WAITING ? YK_RETRY_MAX : SETTLE_TIME;
    }
    if (picture->fault == YK_FAULT_NONE ||
        (!told->is_live && verdict->impact == YK_IMPACT_DEGRADED)) {
        return 0;
    }

    bool was_steady = is_same_route && told->fault == YK_FAULT_NONE && told->fallback.size == 0;
    bool is_from_screens = verdict->is_from_screens || picture->fault == YK_FAULT_SOURCE_SILENT;

    return was_steady && !is_from_screens && !yk_fault_is(picture->fault, YK_IS_STARTING)
               ? 0
               : SETTLE_TIME;
}

/* Tells the most important difference, if there is one. The entry's words cover the others. */
static void tell_picture(const struct yk_history *history, const struct record *record,
                         const struct picture *picture, struct yk_history_entry entry)
{
    const struct picture *told = &record->told.picture;
    bool is_new_fault = picture->fault != (told->is_live ? told->fault : YK_FAULT_NONE) ||
                        (told->is_live && picture->cause != told->cause);
    bool is_new_fallback = !yk_id_equal(&picture->fallback, &told->fallback);
    bool is_switched =
        !yk_id_equal(&picture->source, &told->source) || !yk_tile_equal(picture->tile, told->tile);

    entry.fault = picture->fault;
    entry.changes_condition = picture->is_live && (is_new_fault || is_new_fallback);
    if (is_switched && record->told.has_appeared) {
        entry.by = author_of(history, &entry.id, &entry.peer->pairing.version);
    }
    if (!picture->is_live) {
        if (told->is_live || !record->told.has_appeared) {
            tell(history, entry, YK_HISTORY_LEFT);
        }
    } else if (!record->told.has_appeared) {
        tell(history, entry, YK_HISTORY_APPEARED);
    } else if (!told->is_live) {
        entry.absence = entry.peer->state_since - record->told.left_at;
        tell(history, entry, YK_HISTORY_RETURNED);
    } else if (is_switched) {
        tell(history, entry, YK_HISTORY_SWITCHED);
    } else if (is_new_fault && picture->fault != YK_FAULT_NONE) {
        tell(history, entry, YK_HISTORY_FAULT);
    } else if (is_new_fault) {
        entry.fault = told->fault;
        tell(history, entry, YK_HISTORY_FAULT_ENDED);
    } else if (is_new_fallback) {
        tell(history, entry,
             picture->fallback.size > 0 ? YK_HISTORY_FALLBACK : YK_HISTORY_FALLBACK_ENDED);
    }
}

static void check_picture(struct yk_history *history, struct record *record,
                          const struct yk_history_entry *entry)
{
    const struct yk_peer *peer = entry->peer;
    struct picture *told = &record->told.picture;
    struct picture picture = picture_of(peer, &entry->condition.verdict);

    if (record->version != picture.version) {
        record->version = picture.version;
        record->picture_delay = (struct delay){0};
    }
    if (!has_lasted(&record->picture_delay,
                    delay_of(history, record, &picture, &entry->condition.verdict), history->now)) {
        return;
    }
    tell_picture(history, record, &picture, *entry);
    if (!picture.is_live && (told->is_live || !record->told.has_appeared)) {
        record->told.left_at = peer->presence == YK_PRESENCE_GONE ? history->now : peer->last_ann;
    }
    record->told.has_appeared = true;
    *told = picture;
}

/* ---- the rest of a live node's condition */

static void check_warnings(struct yk_history *history, struct record *record,
                           struct yk_history_entry entry)
{
    yk_faults *told = &record->told.warnings, warnings = entry.condition.warnings;

    if (entry.condition.verdict.impact >= YK_IMPACT_WAITING) { /* a player's would seem to end */
        warnings = yk_faults_merge(warnings, *told);
    }
    if (!has_lasted(&record->warnings_delay, yk_faults_equal(warnings, *told) ? 0 : SETTLE_TIME,
                    history->now)) {
        return;
    }
    entry.changes_condition = true;
    for (yk_faults ended = yk_faults_without(*told, warnings); yk_faults_any(ended);) {
        entry.fault = yk_faults_next(&ended);
        tell(history, entry, YK_HISTORY_WARNING_ENDED);
    }
    for (yk_faults begun = yk_faults_without(warnings, *told); yk_faults_any(begun);) {
        entry.fault = yk_faults_next(&begun);
        tell(history, entry, YK_HISTORY_WARNING);
    }
    *told = warnings;
}

/* A TV also stops counting as off when its state becomes unknown. */
static bool is_power_known(const struct yk_peer *screen, enum yk_off told, enum yk_off off)
{
    enum yk_display display = screen->traits.display;

    return display != YK_DISPLAY_CHANGING &&
           (off != YK_OFF_NO || display == YK_DISPLAY_ON ||
            (told == YK_OFF_BY_SETTING && !yk_has_power_fault(screen)));
}

static void check_tv(const struct yk_history *history, struct record *record,
                     struct yk_history_entry entry)
{
    const struct yk_node_verdict *verdict = &entry.condition.verdict;

    if (verdict->is_muted != record->told.is_muted) {
        record->told.is_muted = verdict->is_muted;
        tell(history, entry, YK_HISTORY_MUTE);
    }
    if (is_power_known(entry.peer, record->told.off, verdict->off)) {
        entry.changes_condition = true;
        if ((verdict->off == YK_OFF_NO) != (record->told.off == YK_OFF_NO)) {
            tell(history, entry, YK_HISTORY_POWER);
        }
        record->told.off = verdict->off;
    }
}

/* ---- when nodes are checked */

static void check(struct yk_history *history, const struct yk_peer *peer)
{
    struct record *record = record_of(history, peer);
    const struct yk_history_entry entry = {
        .id = peer->entry.id, .peer = peer, .condition = yk_condition_of(history->peers, peer)};

    check_picture(history, record, &entry);
    if (record->told.picture.is_live) {
        check_tv(history, record, entry);
        check_warnings(history, record, entry);
    }
    if (record->picture_delay.length > 0 ||
        (record->told.picture.is_live && record->warnings_delay.length > 0)) {
        recheck(history, peer);
    }
}

/* A source's verdict reads all its screens, so their changes are collected for one check. */
static void check_with_partners(struct yk_history *history, const struct yk_peer *peer)
{
    const struct yk_peers *peers = history->peers;
    const struct yk_peer *source = yk_peers_find(peers, &peer->pairing.producer), *screen = NULL;

    if (source != NULL && !record_of(history, source)->told.picture.is_live) {
        check(history, source); /* its return comes before that of its screens' picture */
    }
    recheck(history, yk_peers_find(peers, &record_of(history, peer)->told.picture.source));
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
    enum yk_fault told = record->told.picture.fault;
    uint64_t digest = yk_body_hash(&history->observer->site.receiver.decoder) + peer->lacks_stream +
                      2U * peer->source.is_two;

    /* A third node can end these faults. */
    if (digest != record->digest || told == YK_FAULT_SHARED_GROUP || told == YK_FAULT_USB_IN_USE) {
        record->digest = digest;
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
        record_of(history, screen)->tile_due = history->now + RECHECK_TIME;
    }
}

static void on_change(struct yk_history *history, const struct yk_change *change)
{
    const struct yk_peer *peer = yk_peers_find(history->peers, &change->id);
    const struct yk_operation *operation = &change->operation;

    if (change->kind == YK_CHANGE_LOST || change->kind == YK_CHANGE_NODE_GONE) {
        record_of(history, peer)->digest = 0;
        check_with_partners(history, peer);
    } else if (change->event == YK_EVENT_SET) {
        on_set(history, change->detail);
    } else if (change->kind == YK_CHANGE_OPERATION && (operation->outcome == YK_SEEN_REFUSED ||
                                                       operation->outcome == YK_SEEN_UNANSWERED)) {
        const struct yk_history_entry entry = {
            .id = change->id,
            .operation = operation,
            .by = author_of(history, &change->id, &operation->version)};

        tell(history, entry, YK_HISTORY_SWITCH_FAILED);
    }
}

/* Anybody can forge these frames. A sender that exceeds the limit is told at a later frame. */
static void on_other_key(struct yk_history *history, const struct yk_id *origin)
{
    if (history->now <
        yk_allowance_next(&history->allowance, STRANGERS_INTERVAL, STRANGERS_BURST)) {
        return;
    }
    for (size_t i = 0; i < history->stranger_count && i < STRANGERS_MAX; i++) {
        if (yk_id_equal(&history->strangers[i], origin)) {
            return;
        }
    }
    yk_allowance_use(&history->allowance, STRANGERS_INTERVAL, history->now);
    history->strangers[history->stranger_count++ % STRANGERS_MAX] = *origin;
    tell(history, (struct yk_history_entry){.id = *origin}, YK_HISTORY_OTHER_KEY);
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

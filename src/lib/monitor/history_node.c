#include "monitor/history_node.h"

#define SETTLE_TIME (3 * YK_SECOND) /* longer than an ordinary switch or retry */

static bool has_lasted(struct yk_history_delay *delay, yk_time length, yk_time now)
{
    if (delay->length != length) {
        *delay = (struct yk_history_delay){length, now + length};
    }
    if (now >= delay->until) {
        *delay = (struct yk_history_delay){0};
    }
    return delay->length == 0;
}

static void report(const struct yk_history_check *check, struct yk_history_entry entry,
                   enum yk_history_kind kind)
{
    entry.kind = kind;
    entry.now = check->now;
    check->listener(check->owner, &entry);
}

/* ---- the picture */

static struct yk_history_picture picture_of(const struct yk_peer *peer,
                                            const struct yk_node_verdict *verdict)
{
    return (struct yk_history_picture){.is_live = peer->presence == YK_PRESENCE_LIVE,
                                       .fault = verdict->fault,
                                       .cause = verdict->cause,
                                       .source = peer->pairing.producer,
                                       .fallback = verdict->fallback,
                                       .tile = yk_peer_tile(peer)};
}

/* How long a starting node waits for the rest of its route; 0: that is known. */
static yk_time route_delay(const struct yk_history_check *check, const struct yk_history_node *node,
                           const struct yk_history_picture *picture)
{
    if (check->now < node->tile_due && !yk_tile_is_set(picture->tile)) {
        return YK_HISTORY_RECHECK_TIME; /* a screen may save its pairing before its tile */
    }

    bool is_source_heard = node->reported.picture.is_live
                               ? yk_peers_find(check->peers, &picture->source) != NULL
                               : yk_peers_is_live(check->peers, &picture->source);

    return picture->source.size > 0 && !is_source_heard ? check->start_time : 0;
}

/* A screen may still confirm the old stream of a source that has restarted, and does not send yet. */
static bool awaits_source(const struct yk_history_check *check,
                          const struct yk_history_picture *reported)
{
    const struct yk_peer *source = yk_peers_find(check->peers, &reported->source);

    return reported->fault == YK_FAULT_SOURCE_OFFLINE && source != nullptr &&
           source->state == YK_STATE_PENDING;
}

/* How long the picture has to differ from what was reported, to be more than a passing state. */
static yk_time delay_of(const struct yk_history_check *check, const struct yk_history_node *node,
                        const struct yk_history_picture *picture,
                        const struct yk_node_verdict *verdict)
{
    const struct yk_history_picture *reported = &node->reported.picture;
    bool is_starting = yk_fault_is(picture->fault, YK_IS_STARTING);
    yk_time usual = picture->fault == YK_FAULT_NONE ? 0
                    : is_starting                   ? check->start_time
                                                    : SETTLE_TIME;

    if (!picture->is_live || (picture->fallback.size > 0 && reported->fallback.size == 0)) {
        return 0;
    }
    if (node->state == YK_HISTORY_STARTING && route_delay(check, node, picture) > 0) {
        return route_delay(check, node, picture);
    }
    if (verdict->impact >= YK_IMPACT_FAILED) {
        return 0;
    }
    switch (node->state) {
    case YK_HISTORY_STARTING:
        return !reported->is_live && verdict->impact == YK_IMPACT_DEGRADED ? 0 : usual;
    case YK_HISTORY_STEADY: /* screens report a dead source one after another */
        return is_starting || verdict->is_from_screens || picture->fault == YK_FAULT_SOURCE_SILENT
                   ? usual
                   : 0;
    case YK_HISTORY_IMPAIRED: /* a fallback ends once the source is stable */
        if (is_starting && picture->fallback.size > 0) {
            return YK_RETRY_MAX;
        }
        return awaits_source(check, reported) ? check->start_time : usual;
    case YK_HISTORY_FAILING: /* an attempt takes a while to fail again */
        return verdict->impact == YK_IMPACT_WAITING ? YK_RETRY_MAX : SETTLE_TIME;
    case YK_HISTORY_RELAPSED:
        break;
    }
    return YK_RETRY_MAX;
}

/* Reports the most important difference, if there is one. The entry's words cover the others. */
static void report_picture(const struct yk_history_check *check, const struct yk_history_node *node,
                           const struct yk_history_picture *picture, struct yk_history_entry entry)
{
    const struct yk_history_picture *reported = &node->reported.picture;
    bool is_new_fault = picture->fault != (reported->is_live ? reported->fault : YK_FAULT_NONE) ||
                        (reported->is_live && picture->cause != reported->cause);
    bool is_new_fallback = !yk_id_equal(&picture->fallback, &reported->fallback);
    bool is_switched = !yk_id_equal(&picture->source, &reported->source) ||
                       !yk_tile_equal(picture->tile, reported->tile);

    entry.fault = picture->fault;
    entry.changes_condition = picture->is_live && (is_new_fault || is_new_fallback);
    entry.is_switch = is_switched && node->reported.has_appeared;
    if (!picture->is_live) {
        if (reported->is_live || !node->reported.has_appeared) {
            report(check, entry, YK_HISTORY_LEFT);
        }
    } else if (!node->reported.has_appeared) {
        report(check, entry, YK_HISTORY_APPEARED);
    } else if (!reported->is_live) {
        entry.duration = entry.peer->state_since - node->reported.left_at;
        report(check, entry, YK_HISTORY_RETURNED);
    } else if (is_switched) {
        report(check, entry, YK_HISTORY_SWITCHED);
    } else if (is_new_fault && picture->fault != YK_FAULT_NONE) {
        report(check, entry, YK_HISTORY_FAULT);
    } else if (is_new_fault) {
        entry.fault = reported->fault;
        report(check, entry, YK_HISTORY_FAULT_ENDED);
    } else if (is_new_fallback) {
        report(check, entry,
               picture->fallback.size > 0 ? YK_HISTORY_FALLBACK : YK_HISTORY_FALLBACK_ENDED);
    }
}

/* The state after `picture` has been reported. */
static enum yk_history_state next_state(const struct yk_history_node *node,
                                        const struct yk_history_picture *picture,
                                        enum yk_impact impact, yk_time now)
{
    bool is_of_process =
        picture->fault == YK_FAULT_PROCESS_FAILED || picture->fault == YK_FAULT_SOURCE_FAILED;

    if (!picture->is_live) {
        return YK_HISTORY_STARTING;
    }
    if (impact < YK_IMPACT_FAILED || picture->fault == YK_FAULT_SOURCE_OFFLINE) {
        return picture->fault == YK_FAULT_NONE && picture->fallback.size == 0 ? YK_HISTORY_STEADY
                                                                              : YK_HISTORY_IMPAIRED;
    }
    if (yk_history_is_failing(node)) {
        return node->state;
    }
    return is_of_process && now < node->relapse_until ? YK_HISTORY_RELAPSED : YK_HISTORY_FAILING;
}

static void check_picture(const struct yk_history_check *check, struct yk_history_node *node,
                          const struct yk_history_entry *entry)
{
    const struct yk_peer *peer = entry->peer;
    struct yk_history_picture *reported = &node->reported.picture;
    struct yk_history_picture picture = picture_of(peer, &entry->condition.verdict);

    if (node->version != peer->pairing.version.n) {
        node->version = peer->pairing.version.n;
        node->state = YK_HISTORY_STARTING;
        node->picture_delay = (struct yk_history_delay){0};
    }
    if (!has_lasted(&node->picture_delay,
                    delay_of(check, node, &picture, &entry->condition.verdict), check->now)) {
        return;
    }
    report_picture(check, node, &picture, *entry);
    if (!picture.is_live && (reported->is_live || !node->reported.has_appeared)) {
        node->reported.left_at = peer->presence == YK_PRESENCE_GONE ? check->now : peer->last_ann;
    }
    if (yk_history_is_failing(node)) {
        node->relapse_until = check->now + YK_RETRY_MAX;
    }
    node->state = next_state(node, &picture, entry->condition.verdict.impact, check->now);
    node->reported.has_appeared = true;
    *reported = picture;
}

/* ---- the rest of a live node's condition */

static void check_warnings(const struct yk_history_check *check, struct yk_history_node *node,
                           struct yk_history_entry entry)
{
    yk_faults *reported = &node->reported.warnings, warnings = entry.condition.warnings;

    if (entry.condition.verdict.impact >= YK_IMPACT_WAITING) { /* a player's would seem to end */
        warnings = yk_faults_merge(warnings, *reported);
    }
    if (!has_lasted(&node->warnings_delay, yk_faults_equal(warnings, *reported) ? 0 : SETTLE_TIME,
                    check->now)) {
        return;
    }
    entry.changes_condition = true;
    for (yk_faults ended = yk_faults_without(*reported, warnings); yk_faults_any(ended);) {
        entry.fault = yk_faults_next(&ended);
        report(check, entry, YK_HISTORY_WARNING_ENDED);
    }
    for (yk_faults begun = yk_faults_without(warnings, *reported); yk_faults_any(begun);) {
        entry.fault = yk_faults_next(&begun);
        report(check, entry, YK_HISTORY_WARNING);
    }
    *reported = warnings;
}

/* A TV also stops counting as off when its state becomes unknown. */
static bool is_power_known(const struct yk_peer *screen, enum yk_off reported, enum yk_off off)
{
    enum yk_display display = screen->traits.display;

    return display != YK_DISPLAY_CHANGING &&
           (off != YK_OFF_NO || display == YK_DISPLAY_ON ||
            (reported == YK_OFF_BY_SETTING && !yk_has_power_fault(screen)));
}

static void check_tv(const struct yk_history_check *check, struct yk_history_node *node,
                     struct yk_history_entry entry)
{
    const struct yk_node_verdict *verdict = &entry.condition.verdict;

    if (verdict->is_muted != node->reported.is_muted) {
        node->reported.is_muted = verdict->is_muted;
        report(check, entry, YK_HISTORY_MUTE);
    }
    if (is_power_known(entry.peer, node->reported.off, verdict->off)) {
        entry.changes_condition = true;
        if ((verdict->off == YK_OFF_NO) != (node->reported.off == YK_OFF_NO)) {
            report(check, entry, YK_HISTORY_POWER);
        }
        node->reported.off = verdict->off;
    }
}

bool yk_history_node_check(struct yk_history_node *node, const struct yk_history_check *check,
                           const struct yk_peer *peer, struct yk_condition condition)
{
    const struct yk_history_entry entry = {
        .id = peer->entry.id, .peer = peer, .condition = condition};

    check_picture(check, node, &entry);
    if (node->reported.picture.is_live) {
        check_tv(check, node, entry);
        check_warnings(check, node, entry);
    }
    return node->picture_delay.length > 0 ||
           (node->reported.picture.is_live && node->warnings_delay.length > 0);
}

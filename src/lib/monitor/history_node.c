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

static void tell(const struct yk_history_check *check, struct yk_history_entry entry,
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
    bool is_live = peer->presence == YK_PRESENCE_LIVE;

    return (struct yk_history_picture){.is_live = is_live,
                                       .is_failing = is_live &&
                                                     verdict->impact >= YK_IMPACT_FAILED &&
                                                     verdict->fault != YK_FAULT_SOURCE_OFFLINE,
                                       .fault = verdict->fault,
                                       .cause = verdict->cause,
                                       .version = peer->pairing.version.n,
                                       .source = peer->pairing.producer,
                                       .fallback = verdict->fallback,
                                       .tile = yk_peer_tile(peer)};
}

/* How long the picture has to differ from what was told, to be more than a passing state. */
static yk_time delay_of(const struct yk_history_check *check, const struct yk_history_node *node,
                        const struct yk_history_picture *picture,
                        const struct yk_node_verdict *verdict)
{
    const struct yk_history_picture *told = &node->told.picture;
    bool is_same_route = told->is_live && told->version == picture->version;

    if (!picture->is_live || (picture->fallback.size > 0 && told->fallback.size == 0)) {
        return 0;
    }
    if (!is_same_route && check->now < node->tile_due && !yk_tile_is_set(picture->tile)) {
        return YK_HISTORY_RECHECK_TIME; /* a screen may save its pairing before its tile */
    }
    if (!is_same_route && picture->source.size > 0 &&
        (told->is_live ? yk_peers_find(check->peers, &picture->source) == NULL
                       : !yk_peers_is_live(check->peers, &picture->source))) {
        return check->start_time; /* it may only not have been heard yet */
    }
    if (verdict->impact >= YK_IMPACT_FAILED) {
        return 0;
    }
    if (is_same_route && told->is_failing) { /* an attempt takes a while to fail again */
        return verdict->impact == YK_IMPACT_WAITING || node->told.has_relapsed ? YK_RETRY_MAX
                                                                               : SETTLE_TIME;
    }
    if (picture->fault == YK_FAULT_NONE ||
        (!told->is_live && verdict->impact == YK_IMPACT_DEGRADED)) {
        return 0;
    }

    if (yk_fault_is(picture->fault,
                    YK_IS_STARTING)) { /* a fallback ends once the source is stable */
        return is_same_route && picture->fallback.size > 0 ? YK_RETRY_MAX : check->start_time;
    }

    bool was_steady = is_same_route && told->fault == YK_FAULT_NONE && told->fallback.size == 0;
    bool is_from_screens = verdict->is_from_screens || picture->fault == YK_FAULT_SOURCE_SILENT;

    return was_steady && !is_from_screens ? 0 : SETTLE_TIME;
}

/* Tells the most important difference, if there is one. The entry's words cover the others. */
static void tell_picture(const struct yk_history_check *check, const struct yk_history_node *node,
                         const struct yk_history_picture *picture, struct yk_history_entry entry)
{
    const struct yk_history_picture *told = &node->told.picture;
    bool is_new_fault = picture->fault != (told->is_live ? told->fault : YK_FAULT_NONE) ||
                        (told->is_live && picture->cause != told->cause);
    bool is_new_fallback = !yk_id_equal(&picture->fallback, &told->fallback);
    bool is_switched =
        !yk_id_equal(&picture->source, &told->source) || !yk_tile_equal(picture->tile, told->tile);

    entry.fault = picture->fault;
    entry.changes_condition = picture->is_live && (is_new_fault || is_new_fallback);
    entry.is_switch = is_switched && node->told.has_appeared;
    if (!picture->is_live) {
        if (told->is_live || !node->told.has_appeared) {
            tell(check, entry, YK_HISTORY_LEFT);
        }
    } else if (!node->told.has_appeared) {
        tell(check, entry, YK_HISTORY_APPEARED);
    } else if (!told->is_live) {
        entry.absence = entry.peer->state_since - node->told.left_at;
        tell(check, entry, YK_HISTORY_RETURNED);
    } else if (is_switched) {
        tell(check, entry, YK_HISTORY_SWITCHED);
    } else if (is_new_fault && picture->fault != YK_FAULT_NONE) {
        tell(check, entry, YK_HISTORY_FAULT);
    } else if (is_new_fault) {
        entry.fault = told->fault;
        tell(check, entry, YK_HISTORY_FAULT_ENDED);
    } else if (is_new_fallback) {
        tell(check, entry,
             picture->fallback.size > 0 ? YK_HISTORY_FALLBACK : YK_HISTORY_FALLBACK_ENDED);
    }
}

/* A process counts as working as soon as it runs, so one that crashes after some seconds would take
 * two lines for each attempt. */
static void note_relapse(struct yk_history_node *node, const struct yk_history_picture *picture,
                         yk_time now)
{
    const struct yk_history_picture *told = &node->told.picture;
    bool is_of_process =
        picture->fault == YK_FAULT_PROCESS_FAILED || picture->fault == YK_FAULT_SOURCE_FAILED;

    if (told->is_failing && !picture->is_failing) {
        node->told.recovered_at = now;
    } else if (!told->is_failing) {
        node->told.has_relapsed = is_of_process && node->told.recovered_at != 0 &&
                                  now < node->told.recovered_at + YK_RETRY_MAX;
    }
}

static void check_picture(const struct yk_history_check *check, struct yk_history_node *node,
                          const struct yk_history_entry *entry)
{
    const struct yk_peer *peer = entry->peer;
    struct yk_history_picture *told = &node->told.picture;
    struct yk_history_picture picture = picture_of(peer, &entry->condition.verdict);

    if (node->version != picture.version) {
        node->version = picture.version;
        node->picture_delay = (struct yk_history_delay){0};
    }
    if (!has_lasted(&node->picture_delay,
                    delay_of(check, node, &picture, &entry->condition.verdict), check->now)) {
        return;
    }
    tell_picture(check, node, &picture, *entry);
    if (!picture.is_live && (told->is_live || !node->told.has_appeared)) {
        node->told.left_at = peer->presence == YK_PRESENCE_GONE ? check->now : peer->last_ann;
    }
    note_relapse(node, &picture, check->now);
    node->told.has_appeared = true;
    *told = picture;
}

/* ---- the rest of a live node's condition */

static void check_warnings(const struct yk_history_check *check, struct yk_history_node *node,
                           struct yk_history_entry entry)
{
    yk_faults *told = &node->told.warnings, warnings = entry.condition.warnings;

    if (entry.condition.verdict.impact >= YK_IMPACT_WAITING) { /* a player's would seem to end */
        warnings = yk_faults_merge(warnings, *told);
    }
    if (!has_lasted(&node->warnings_delay, yk_faults_equal(warnings, *told) ? 0 : SETTLE_TIME,
                    check->now)) {
        return;
    }
    entry.changes_condition = true;
    for (yk_faults ended = yk_faults_without(*told, warnings); yk_faults_any(ended);) {
        entry.fault = yk_faults_next(&ended);
        tell(check, entry, YK_HISTORY_WARNING_ENDED);
    }
    for (yk_faults begun = yk_faults_without(warnings, *told); yk_faults_any(begun);) {
        entry.fault = yk_faults_next(&begun);
        tell(check, entry, YK_HISTORY_WARNING);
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

static void check_tv(const struct yk_history_check *check, struct yk_history_node *node,
                     struct yk_history_entry entry)
{
    const struct yk_node_verdict *verdict = &entry.condition.verdict;

    if (verdict->is_muted != node->told.is_muted) {
        node->told.is_muted = verdict->is_muted;
        tell(check, entry, YK_HISTORY_MUTE);
    }
    if (is_power_known(entry.peer, node->told.off, verdict->off)) {
        entry.changes_condition = true;
        if ((verdict->off == YK_OFF_NO) != (node->told.off == YK_OFF_NO)) {
            tell(check, entry, YK_HISTORY_POWER);
        }
        node->told.off = verdict->off;
    }
}

bool yk_history_node_check(struct yk_history_node *node, const struct yk_history_check *check,
                           const struct yk_peer *peer, struct yk_condition condition)
{
    const struct yk_history_entry entry = {
        .id = peer->entry.id, .peer = peer, .condition = condition};

    check_picture(check, node, &entry);
    if (node->told.picture.is_live) {
        check_tv(check, node, entry);
        check_warnings(check, node, entry);
    }
    return node->picture_delay.length > 0 ||
           (node->told.picture.is_live && node->warnings_delay.length > 0);
}

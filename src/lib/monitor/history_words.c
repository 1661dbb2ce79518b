#include "monitor/history_words.h"

#include <stdio.h>
#include <string.h>

#include "base/duration.h"
#include "base/refusal.h"
#include "diagnosis/rotation.h"
#include "diagnosis/wall.h"

/* ADD begins a new clause, and JOIN continues one. */
#define ADD(out, ...) yk_append(out, YK_HISTORY_TEXT_MAX, "; ", __VA_ARGS__)
#define JOIN(out, ...) yk_append(out, YK_HISTORY_TEXT_MAX, " ", __VA_ARGS__)

#define UNCLEAN "restarted without a clean stop (a crash or a power cut)"

const char *yk_history_kind_name(enum yk_history_kind kind)
{
    static const char *const names[YK_HISTORY_KIND_END] = {
        [YK_HISTORY_APPEARED] = "appeared",
        [YK_HISTORY_LEFT] = "left",
        [YK_HISTORY_RETURNED] = "returned",
        [YK_HISTORY_RESTARTED] = "restarted",
        [YK_HISTORY_SWITCHED] = "switched",
        [YK_HISTORY_SWITCH_FAILED] = "switch-failed",
        [YK_HISTORY_FAULT] = "fault",
        [YK_HISTORY_FAULT_ENDED] = "fault-ended",
        [YK_HISTORY_FALLBACK] = "fallback",
        [YK_HISTORY_FALLBACK_ENDED] = "fallback-ended",
        [YK_HISTORY_WARNING] = "warning",
        [YK_HISTORY_WARNING_ENDED] = "warning-ended",
        [YK_HISTORY_POWER] = "power",
        [YK_HISTORY_MUTE] = "mute",
        [YK_HISTORY_OTHER_KEY] = "other-key",
        [YK_HISTORY_START] = "start",
        [YK_HISTORY_GAP] = "gap",
        [YK_HISTORY_GAP_ENDED] = "gap-ended",
    };

    return names[kind];
}

const char *yk_gap_cause_name(enum yk_gap_cause cause)
{
    static const char *const names[] = {[0] = "",
                                        [YK_GAP_NETWORK] = "network",
                                        [YK_GAP_SUSPEND] = "suspend",
                                        [YK_GAP_CLOCK_BACK] = "clock-back",
                                        [YK_GAP_CAPTURE] = "capture",
                                        [YK_GAP_SILENCE] = "silence"};

    return names[cause];
}

/* A forged frame must not borrow a node's name. */
const char *yk_history_label(char out[YK_LABEL_MAX], const struct yk_site *site,
                             const struct yk_history_entry *entry)
{
    if (yk_history_is_mark(entry)) {
        return strcpy(out, "--"); /* no ID looks like this */
    }
    return entry->kind == YK_HISTORY_OTHER_KEY ? strcpy(out, entry->id.text)
                                               : yk_label(out, &site->peers, &entry->id);
}

static void add_author(char *out, const char *verb, const struct yk_origin_parts *by)
{
    if (by->program == NULL) {
        return;
    }
    bool is_desk = strcmp(by->program, "desk") == 0;

    ADD(out, "%s by %s", verb,
        is_desk                           ? "the desk"
        : strcmp(by->program, "cli") == 0 ? "a command"
                                          : "the control server");
    if (by->name[0] != '\0') {
        JOIN(out, "%s %s", is_desk ? "at" : "on", by->name);
    }
}

static void add_source(char *out, const struct yk_site *site, const struct yk_history_entry *entry)
{
    const struct yk_peer *peer = entry->peer;
    const struct yk_id *source = &peer->pairing.producer;
    char label[YK_LABEL_MAX], place[YK_WALL_PLACE_MAX];

    if (peer->role != YK_ROLE_CONSUMER) {
        return;
    }
    if (source->size == 0) {
        ADD(out, "has no source");
        return;
    }
    ADD(out, "%s %s",
        !yk_id_equal(&entry->condition.playing, source) ? "is paired with"
        : peer->kind == YK_KIND_USB                     ? "uses"
                                                        : "shows",
        yk_label(label, &site->peers, source));
    if (yk_tile_is_set(yk_peer_tile(peer))) {
        JOIN(out, "as %s", yk_wall_place(place, yk_peer_tile(peer)));
    }
}

static void add_fallback(char *out, const struct yk_site *site,
                         const struct yk_history_entry *entry)
{
    char label[YK_LABEL_MAX];

    if (entry->condition.verdict.fallback.size > 0) {
        ADD(out, "%s the fallback %s", entry->condition.playing.size > 0 ? "shows" : "switched to",
            yk_label(label, &site->peers, &entry->condition.verdict.fallback));
    }
}

/* Leaves out the remedy, which is outdated when somebody reads the line. */
static void add_fault(char *out, const struct yk_site *site, const struct yk_history_entry *entry)
{
    const struct yk_node_verdict *verdict = &entry->condition.verdict;
    struct yk_trouble trouble = {0};
    char label[YK_LABEL_MAX], cause[YK_TROUBLE_MAX];

    if (verdict->fault == YK_FAULT_SOURCE_OFFLINE && !verdict->is_uncontrolled) {
        /* The screen's own text is about the consequence. */
        snprintf(cause, sizeof cause, "%s is offline",
                 yk_label(label, &site->peers, &verdict->node));
    } else if (yk_verdict_cause(verdict) == YK_FAULT_SOURCE_UNREACHABLE) {
        /* The screen's own text suspects a source that may be well. */
        snprintf(cause, sizeof cause, "it does not hear %s",
                 yk_label(label, &site->peers, &entry->peer->pairing.producer));
    } else if (!yk_trouble_describe(&trouble, site, entry->peer, verdict, entry->now)) {
        add_fallback(out, site, entry);
        return;
    } else if (entry->is_meanwhile && trouble.is_silent) { /* its text would date the loss */
        const char *undated = trouble.text + trouble.cause_at;

        snprintf(cause, sizeof cause, "%s",
                 undated[0] != '\0' ? undated : "not heard since the gap");
    } else {
        snprintf(cause, sizeof cause, "%.*s",
                 (int)(trouble.cause_at + yk_trouble_cause(&trouble).size), trouble.text);
    }
    ADD(out, "%s: %s [%s]", yk_verdict_words(verdict)->label, cause,
        yk_fault_info(verdict->fault)->code);
    add_fallback(out, site, entry);
}

const char *yk_history_warning(char out[YK_HISTORY_TEXT_MAX], const struct yk_history_entry *entry)
{
    const struct yk_fault_info *info = yk_fault_info(entry->fault);
    char own[YK_REPORT_DETAIL_MAX + 1];

    snprintf(out, YK_HISTORY_TEXT_MAX, "%s [%s]",
             yk_warning_report(own, entry->peer, entry->fault) ? own : info->detail, info->code);
    return out;
}

static void add_end(char *out, const struct yk_site *site, const struct yk_history_entry *entry)
{
    const struct yk_fault_info *info = yk_fault_info(entry->fault);
    bool was_dark = info->impact >= YK_IMPACT_WAITING;

    if (entry->kind == YK_HISTORY_FALLBACK_ENDED ||
        (was_dark && entry->condition.playing.size > 0 &&
         entry->condition.verdict.fallback.size == 0)) {
        add_source(out, site, entry);
        JOIN(out, "again");
    } else {
        ADD(out, "cleared: %s [%s]", info->label, info->code);
    }
}

static void add_failed_switch(char *out, const struct yk_site *site,
                              const struct yk_history_entry *entry)
{
    const struct yk_operation *operation = entry->operation;
    char label[YK_LABEL_MAX];

    ADD(out, "%s the switch to %s",
        operation->outcome == YK_SEEN_REFUSED ? "refused" : "did not answer",
        operation->producer.size > 0  ? yk_label(label, &site->peers, &operation->producer)
        : operation->op == YK_OP_PAIR ? "an invalid ID"
                                      : "no source");
    if (operation->outcome == YK_SEEN_REFUSED) {
        JOIN(out, "[%s]", yk_reason_name(operation->reason));
    }
    add_author(out, "sent", &entry->by);
    if (operation->outcome != YK_SEEN_REFUSED &&
        yk_may_lack_key(yk_peers_find(&site->peers, &entry->id),
                        site->receiver.auth->key.fingerprint)) {
        ADD(out, "%s", yk_fault_info(YK_FAULT_MISSED_ROTATION)->detail);
    }
}

static void add_picture(char *out, const struct yk_site *site, const struct yk_history_entry *entry)
{
    add_source(out, site, entry);
    add_author(out, "switched", &entry->by);
    add_fault(out, site, entry);
}

static void add_gap(char *out, const struct yk_history_entry *entry)
{
    char duration[YK_DURATION_MAX];

    yk_duration(duration, entry->duration);
    switch (entry->gap) {
    case YK_GAP_NETWORK:
        ADD(out, "gap: this host has lost its network, and cannot hear other hosts");
        break;
    case YK_GAP_SUSPEND:
        ADD(out, "gap: this host was suspended for %s, or its clock was set ahead", duration);
        break;
    case YK_GAP_CLOCK_BACK:
        ADD(out, "gap: this host's clock was set back by %s, so it may drop frames", duration);
        break;
    case YK_GAP_CAPTURE:
        ADD(out, "gap: no frames for %s; the capture was interrupted, or all nodes were silent",
            duration);
        break;
    case YK_GAP_SILENCE:
        ADD(out,
            "gap: all other hosts fell silent at once, %s ago; they are down, or their "
            "multicast no longer reaches this host",
            duration);
        break;
    }
}

static void add_restart(char *out, const struct yk_history_entry *entry)
{
    ADD(out, "%s", entry->is_unclean ? UNCLEAN : "restarted");
}

static void add_entry(char *out, const struct yk_site *site, const struct yk_history_entry *entry)
{
    const struct yk_node_verdict *verdict = &entry->condition.verdict;
    char absence[YK_DURATION_MAX], warning[YK_HISTORY_TEXT_MAX];

    switch (entry->kind) {
    case YK_HISTORY_APPEARED:
        ADD(out, "online");
        add_picture(out, site, entry);
        break;
    case YK_HISTORY_RETURNED:
        ADD(out, "back");
        if (entry->duration > 0) {
            JOIN(out, "after %s", yk_duration(absence, entry->duration));
        }
        if (entry->has_restarted) {
            add_restart(out, entry);
        }
        add_picture(out, site, entry);
        break;
    case YK_HISTORY_RESTARTED:
        add_restart(out, entry);
        break;
    case YK_HISTORY_SWITCHED:
        add_picture(out, site, entry);
        break;
    case YK_HISTORY_SWITCH_FAILED:
        add_failed_switch(out, site, entry);
        break;
    case YK_HISTORY_LEFT:
    case YK_HISTORY_FAULT:
        add_fault(out, site, entry);
        break;
    case YK_HISTORY_FAULT_ENDED:
        add_end(out, site, entry);
        add_fallback(out, site, entry);
        break;
    case YK_HISTORY_FALLBACK:
        add_fallback(out, site, entry);
        break;
    case YK_HISTORY_FALLBACK_ENDED:
        if (verdict->fault != YK_FAULT_NONE) {
            ADD(out, "the fallback has ended");
            add_fault(out, site, entry);
        } else {
            add_end(out, site, entry);
        }
        break;
    case YK_HISTORY_WARNING:
        ADD(out, "warning: %s", yk_history_warning(warning, entry));
        break;
    case YK_HISTORY_WARNING_ENDED:
        add_end(out, site, entry);
        break;
    case YK_HISTORY_POWER:
        ADD(out, "the TV is %s",
            verdict->off == YK_OFF_NO           ? "on"
            : verdict->off == YK_OFF_BY_SETTING ? "off"
                                                : "off: switched at the TV or by remote control");
        break;
    case YK_HISTORY_MUTE:
        ADD(out, "%s", verdict->is_muted ? "muted" : "no longer muted");
        break;
    case YK_HISTORY_OTHER_KEY:
        yk_refused_text(out, site, yk_site_refused(site, &entry->id, entry->now));
        break;
    case YK_HISTORY_START:
        ADD(out, "the history begins");
        break;
    case YK_HISTORY_GAP:
        add_gap(out, entry);
        break;
    case YK_HISTORY_GAP_ENDED:
        ADD(out, "the gap has ended");
        if (entry->is_still_silent) {
            ADD(out, "no other host is heard, so silent nodes now count as offline");
        }
        break;
    case YK_HISTORY_KIND_END:
        break;
    }
}

const char *yk_history_text(char out[YK_HISTORY_TEXT_MAX], const struct yk_site *site,
                            const struct yk_history_entry *entry)
{
    char text[YK_HISTORY_TEXT_MAX] = "";

    add_entry(text, site, entry);
    strcpy(out, entry->is_meanwhile ? "meanwhile:" : "");
    JOIN(out, "%s", text);
    return out;
}

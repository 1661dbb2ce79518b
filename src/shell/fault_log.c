#include "shell/fault_log.h"

#include <stdio.h>

#include "monitor/history_words.h"
#include "shell/agent_internal.h"

#define START_TIME (10 * YK_SECOND) /* a player or an encoder on a small host */
#define REPEAT_TIME YK_HOUR

static const char *describe(char out[YK_HISTORY_TEXT_MAX], const struct yk_agent_node *node,
                            struct yk_history_entry entry, enum yk_history_kind kind)
{
    struct yk_node_view view;

    yk_node_view(node->core, &view);
    entry.kind = kind;
    return yk_history_text(out, view.site, &entry);
}

/* The driver logs fallbacks, and the display its power. */
static void log_entry(void *owner, const struct yk_history_entry *entry)
{
    struct yk_agent_node *node = owner;
    const struct yk_node_verdict *verdict = &entry->condition.verdict;
    enum yk_history_kind kind = entry->kind;
    char text[YK_HISTORY_TEXT_MAX];

    if (!entry->changes_condition || kind == YK_HISTORY_FALLBACK ||
        kind == YK_HISTORY_FALLBACK_ENDED) {
        return;
    }
    if (kind == YK_HISTORY_WARNING) { /* most are normal at times, such as no-presenter */
        yk_log_from(&node->log,
                    entry->fault == YK_FAULT_TUNER_STANDBY ? YK_LOG_WARNING : YK_LOG_INFO, "%s: %s",
                    yk_fault_info(entry->fault)->label, yk_history_warning(text, entry));
    } else if (kind != YK_HISTORY_WARNING_ENDED && yk_verdict_is_problem(verdict)) {
        node->fault_log.repeat_at = entry->now + REPEAT_TIME;
        yk_log_kind_from(&node->log, YK_LOG_WARNING, "fault", "%s",
                         describe(text, node, *entry, YK_HISTORY_FAULT));
    } else if (kind != YK_HISTORY_POWER) {
        yk_log_kind_from(&node->log, YK_LOG_INFO, "condition", "%s",
                         describe(text, node, *entry, kind));
    }
}

/* `yoke report` keeps only the end of the log. One line stands for all nodes with the same culprit. */
static void repeat(struct yk_agent_node *node, struct yk_history_entry entry)
{
    struct yk_log_source shared = yk_agent_shared_log(node);
    char text[YK_HISTORY_TEXT_MAX], others[48] = "", line[YK_PROCESS_QUOTE_MAX];
    char quote[sizeof line + 32] = "";
    unsigned count = 0;

    for (struct yk_agent_node *each = node->agent->nodes; each != NULL; each = each->next) {
        if (yk_id_equal(&each->fault_log.culprit, &node->fault_log.culprit)) {
            each->fault_log.repeat_at = entry.now + REPEAT_TIME;
            count += each != node;
        }
    }
    if (count > 0) {
        snprintf(others, sizeof others, " (and for %u more)", count);
    }
    yk_driver_host_last_line(&node->host, line);
    if (line[0] != '\0') {
        snprintf(quote, sizeof quote, "; its command printed \"%s\"", line);
    }
    yk_log_kind_from(&shared, YK_LOG_WARNING, "unresolved", "unresolved%s: %s%s", others,
                     describe(text, node, entry, YK_HISTORY_FAULT), quote);
}

void yk_fault_log_check(struct yk_agent_node *node, yk_time now)
{
    struct yk_fault_log *log = &node->fault_log;
    const struct yk_history_picture *reported = &log->history.reported.picture;
    struct yk_node_view view;
    struct yk_peer self;
    struct yk_condition condition = yk_agent_condition(node, &view, &self);
    const struct yk_node_verdict *verdict = &condition.verdict;
    const struct yk_history_check check = {view.peers, now, START_TIME, log_entry, node};

    yk_history_node_check(&log->history, &check, &self, condition);
    if (view.state != YK_STATE_ERROR && !yk_history_is_failing(&log->history)) {
        log->failure.is_on = false;
    }
    log->culprit =
        !reported->is_live || reported->fault != verdict->fault || !yk_verdict_is_problem(verdict)
            ? (struct yk_id){0}
        : verdict->switcher.size > 0 ? verdict->switcher
                                     : verdict->node;
    if (log->culprit.size > 0 && now >= log->repeat_at) {
        repeat(node, (struct yk_history_entry){.now = now, .peer = &self, .condition = condition});
    }
}

bool yk_fault_log_is_retry(struct yk_agent_node *node, enum yk_event event)
{
    struct yk_fault_log *log = &node->fault_log;
    struct yk_node_view view;

    if (event == YK_EVENT_PAIRING_APPLIED) {
        log->failure.is_on = false;
    } else if (event == YK_EVENT_DRIVER_ERROR) {
        yk_node_view(node->core, &view);
        if (!log->failure.is_on || !yk_faults_equal(log->failure.faults, view.faults)) {
            log->failure = (struct yk_driver_failure){.is_on = true, .faults = view.faults};
        }
    }
    /* A player may run for a moment before it fails again. */
    if (log->failure.is_on && (event == YK_EVENT_DRIVER_ERROR || event == YK_EVENT_MEDIA_UP ||
                               event == YK_EVENT_MEDIA_PENDING)) {
        bool has_logged = log->failure.has_logged[event];

        log->failure.has_logged[event] = true;
        return has_logged;
    }
    return event == YK_EVENT_DRIVER_RETRY;
}

#include "snooper/severity.h"

enum yk_severity yk_severity_of_state(enum yk_state state)
{
    return state == YK_STATE_ERROR     ? YK_SEVERITY_BAD
           : state == YK_STATE_PENDING ? YK_SEVERITY_WAITING
           : state == YK_STATE_ACTIVE  ? YK_SEVERITY_GOOD
                                       : YK_SEVERITY_PLAIN;
}

enum yk_severity yk_severity_of_node(const struct yk_peer *peer,
                                     const struct yk_condition *condition)
{
    const struct yk_node_verdict *verdict = &condition->verdict;

    if (peer->presence != YK_PRESENCE_LIVE) {
        return YK_SEVERITY_FAINT;
    }
    if (yk_verdict_is_problem(verdict)) {
        return verdict->impact >= YK_IMPACT_FAILED ? YK_SEVERITY_BAD : YK_SEVERITY_WAITING;
    }
    return verdict->off != YK_OFF_NO             ? YK_SEVERITY_PLAIN
           : condition->caution != YK_FAULT_NONE ? YK_SEVERITY_WAITING
                                                 : yk_severity_of_state(peer->state);
}

enum yk_severity yk_severity_of_entry(const struct yk_history_entry *entry)
{
    if (yk_history_is_mark(entry)) {
        return YK_SEVERITY_STRONG;
    }
    if (entry->peer == NULL || entry->kind == YK_HISTORY_LEFT ||
        entry->kind == YK_HISTORY_RESTARTED) {
        return YK_SEVERITY_BAD;
    }
    return entry->kind == YK_HISTORY_WARNING ? YK_SEVERITY_WAITING
                                             : yk_severity_of_node(entry->peer, &entry->condition);
}

enum yk_severity yk_severity_of_frame(const struct yk_received_frame *received)
{
    if (received->verdict == YK_DROP_DUP) {
        return YK_SEVERITY_FAINT;
    }
    if (received->verdict != YK_DROP_NONE) {
        return YK_SEVERITY_BAD;
    }
    return received->frame.type == YK_TYPE_ANN ? yk_severity_of_state(received->frame.as.ann.state)
                                               : YK_SEVERITY_PLAIN;
}

enum yk_severity yk_severity_of_change(const struct yk_change *change)
{
    switch (change->kind) {
    case YK_CHANGE_LOST:
        return YK_SEVERITY_BAD;
    case YK_CHANGE_STATE:
        return yk_severity_of_state(change->state);
    case YK_CHANGE_EVENT:
        return change->event == YK_EVENT_DRIVER_ERROR || change->event == YK_EVENT_PEER_LOST
                   ? YK_SEVERITY_BAD
               : change->event == YK_EVENT_MEDIA_UP ? YK_SEVERITY_GOOD
                                                    : YK_SEVERITY_STRONG;
    case YK_CHANGE_OPERATION:
        break;
    case YK_CHANGE_NODE_NEW:
    case YK_CHANGE_NODE_GONE:
    case YK_CHANGE_RETURNED:
        return YK_SEVERITY_STRONG;
    }
    switch (change->operation.outcome) {
    case YK_SEEN_APPLIED:
    case YK_SEEN_ACTIVE:
    case YK_SEEN_IDLE:
        return YK_SEVERITY_GOOD;
    case YK_SEEN_REFUSED:
    case YK_SEEN_UNANSWERED:
    case YK_SEEN_AMBIGUOUS:
        return YK_SEVERITY_BAD;
    case YK_SEEN_WAITING:
    case YK_SEEN_SUPERSEDED:
    case YK_SEEN_END:
        break;
    }
    return YK_SEVERITY_WAITING;
}

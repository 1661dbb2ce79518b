/* severity.h - how important a line for people is; each output shows that in its own way. */
#pragma once

#include "monitor/history.h"

enum yk_severity {
    YK_SEVERITY_PLAIN,
    YK_SEVERITY_FAINT,
    YK_SEVERITY_GOOD,
    YK_SEVERITY_WAITING,
    YK_SEVERITY_BAD,
    YK_SEVERITY_STRONG
};

enum yk_severity yk_severity_of_state(enum yk_state state);
/* FAINT for a node that is offline, and PLAIN for a TV that is off. */
enum yk_severity yk_severity_of_node(const struct yk_peer *peer,
                                     const struct yk_condition *condition);
enum yk_severity yk_severity_of_entry(const struct yk_history_entry *entry);
enum yk_severity yk_severity_of_frame(const struct yk_received_frame *received);
enum yk_severity yk_severity_of_change(const struct yk_change *change);

/* fault_log.h - logs a node's condition when it changes, and keeps retries out of the log. */
#pragma once

#include "monitor/history_node.h"

struct yk_agent_node;

/* All zeros at the start. */
struct yk_fault_log {
    struct yk_history_node history;
    struct yk_id culprit; /* the node or switcher that causes the problem; "none": there is none */
    yk_time repeat_at;    /* of the warning about that problem */
    struct yk_driver_failure {
        bool is_on;
        yk_faults faults;
        bool has_logged[YK_EVENT_END];
    } failure; /* from a driver's error until the node works again or is switched */
};

/* Call about every second. */
void yk_fault_log_check(struct yk_agent_node *node, yk_time now);
/* Call for each event of the node. True when it only repeats what the log says about a failure. */
bool yk_fault_log_is_retry(struct yk_agent_node *node, enum yk_event event);

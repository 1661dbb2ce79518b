/* report.h - splits the text that a node announces. On the wire it is one string, usually
 * "[PLACE: ]cause; advice", from any release. No other code separates its parts. */
#pragma once

#include "diagnosis/verdict.h"

struct yk_report_parts {
    size_t cause_at, cause_end; /* "; " and advice follow, unless the text ends there */
    bool is_about_appliance;    /* the cause is a predicate, such as "has no input signal" */
};

/* `appliance` is the address of the node's appliance, or "". For a node on a box, the cause has no
 * leading path, and no advice that may need a shell. */
struct yk_report_parts yk_report_split(const char *text, const char *appliance,
                                       const struct yk_node_verdict *verdict);

/* condition.h - what a node shows, whose fault it is if that is nothing, and its warnings. Every
 * view of a node starts from this answer. No I/O, no clock. */
#pragma once

#include "core/wire/report.h"
#include "diagnosis/verdict.h"

struct yk_condition {
    struct yk_node_verdict verdict;
    /* Of a live node: those that it announces, and tuner-standby, which a screen that is on shares
     * with the source that it shows. */
    yk_faults warnings;
    enum yk_fault caution; /* among the warnings, or YK_FAULT_NONE */
    /* The source or fallback that a screen plays. "none" without a picture, with a caution, and
     * while the TV is off or switching. */
    struct yk_id playing;
};

/* `peer` need not be one of `peers`. */
struct yk_condition yk_condition_of(const struct yk_peers *peers, const struct yk_peer *peer);
/* The same for an observer whose records give a more exact verdict. `peer` may be NULL. */
struct yk_condition yk_condition_given(const struct yk_peers *peers, const struct yk_peer *peer,
                                       struct yk_node_verdict verdict);
/* The caution of a screen once it shows `source`, or YK_FAULT_NONE. Either may be NULL. */
enum yk_fault yk_caution_with(const struct yk_peer *screen, const struct yk_peer *source);
/* Writes the node's own text, if that replaces the warning's detail and remedy. */
bool yk_warning_report(char out[YK_REPORT_DETAIL_MAX + 1], const struct yk_peer *peer,
                       enum yk_fault warning);

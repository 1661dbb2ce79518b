/* history.h - the changes that people at a site would notice, from what an observer hears. States
 * that a node only passes through are left out. No I/O, no clock. */
#pragma once

#include "core/site/observer.h"
#include "diagnosis/condition.h"
#include "diagnosis/label.h"

enum yk_history_kind {
    YK_HISTORY_APPEARED,
    YK_HISTORY_LEFT,
    YK_HISTORY_RETURNED,
    YK_HISTORY_SWITCHED,
    YK_HISTORY_SWITCH_FAILED,
    YK_HISTORY_FAULT,
    YK_HISTORY_FAULT_ENDED,
    YK_HISTORY_FALLBACK,
    YK_HISTORY_FALLBACK_ENDED,
    YK_HISTORY_WARNING,
    YK_HISTORY_WARNING_ENDED,
    YK_HISTORY_POWER,
    YK_HISTORY_MUTE,
    YK_HISTORY_OTHER_KEY,
    YK_HISTORY_KIND_END
};

/* Valid during the call of the listener. */
struct yk_history_entry {
    enum yk_history_kind kind;
    yk_time now;
    struct yk_id id;
    const struct yk_peer *peer; /* NULL only for SWITCH_FAILED and OTHER_KEY */
    struct yk_condition condition;
    bool changes_condition;    /* of a live node: its faults, warnings, power or fallback */
    enum yk_fault fault;       /* the fault or warning that has begun or ended */
    yk_time absence;           /* RETURNED */
    struct yk_origin_parts by; /* who switched, if the frames prove it */
    const struct yk_operation *operation; /* SWITCH_FAILED */
};

struct yk_history;
typedef void yk_history_listener(void *owner, const struct yk_history_entry *entry);

/* Returns NULL without memory. The caller frees the result. */
struct yk_history *yk_history_new(const struct yk_observer *observer, yk_history_listener *listener,
                                  void *owner);
/* Call after each yk_observer_receive, and with NULL after each yk_observer_tick. */
void yk_history_follow(struct yk_history *history, const struct yk_received_frame *received);
yk_time yk_history_deadline(const struct yk_history *history);
/* Handles the one thing that is due at the deadline, before any later frame is received. */
void yk_history_tick(struct yk_history *history);

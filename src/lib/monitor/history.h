/* history.h - the changes that people at a site would notice, from what an observer hears. It
 * decides when each node is checked, and adds who has switched it. No I/O, no clock. */
#pragma once

#include "monitor/history_node.h"

struct yk_history;

/* Returns NULL without memory. The caller frees the result. */
struct yk_history *yk_history_new(const struct yk_observer *observer, yk_history_listener *listener,
                                  void *owner);
/* Call after each yk_observer_receive, and with NULL after each yk_observer_tick. */
void yk_history_follow(struct yk_history *history, const struct yk_received_frame *received);
yk_time yk_history_deadline(const struct yk_history *history);
/* Handles the one thing that is due at the deadline, before any later frame is received. */
void yk_history_tick(struct yk_history *history);

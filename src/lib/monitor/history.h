/* history.h - the changes that people at a site would notice, from what an observer hears. It
 * decides when each node is checked, adds who has switched, and marks the gaps. No I/O, no clock. */
#pragma once

#include "monitor/history_node.h"

struct yk_history;

/* Returns NULL without memory. The caller frees the result. */
struct yk_history *yk_history_new(const struct yk_observer *observer, yk_history_listener *listener,
                                  void *owner);
/* Call after each yk_observer_receive, and with NULL after each yk_observer_tick. */
void yk_history_follow(struct yk_history *history, const struct yk_received_frame *received);
/* Marks the time from which the listener hears anything. */
void yk_history_start(struct yk_history *history, yk_time now);
/* Marks a gap that is known only afterwards. `duration` is that of the entry. */
void yk_history_gap(struct yk_history *history, enum yk_gap_cause cause, yk_time duration,
                    yk_time now);
/* Tells the state of this host's network. `address` is NULL while the group is not joined. */
void yk_history_network(struct yk_history *history, bool has_network, const uint8_t address[4],
                        yk_time now);
bool yk_history_is_in_gap(const struct yk_history *history);
yk_time yk_history_deadline(const struct yk_history *history);
/* Handles the one thing that is due at the deadline, before any later frame is received. */
void yk_history_tick(struct yk_history *history);

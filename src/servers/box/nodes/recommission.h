/* recommission.h - repairs sequence numbers that a wrong clock has pushed ahead. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/refusal.h"

/* The highest bound that a node of this host has saved. */
uint64_t yk_box_highest_sequence(void);
/* True if receivers with this host's time would drop a node's frames. */
bool yk_box_has_nodes_ahead(void);
/* Restarted agents forget the numbers that they have accepted. With `recommissions`, nodes that are
 * ahead continue from the clock; they keep pairing and settings. YWP/1 leaves that decision to an
 * operator. */
bool yk_box_restart_agents(bool recommissions, struct yk_refusal *why);

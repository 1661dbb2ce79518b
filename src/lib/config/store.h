/* store.h - the durable state file (docs/protocol.md#state-file): its text,
 * and what an agent does with it at the start. */
#pragma once

#include "base/file.h"
#include "base/refusal.h"
#include "config/config.h"
#include "core/wire/types.h"

#define YK_STATE_MAX 4096 /* bytes of a state file */

/* Writes the canonical text of a state and returns its size. There is no final LF, so that every
 * truncated file is invalid. */
size_t yk_statefile_encode(const struct yk_durable *state, char out[YK_STATE_MAX]);
/* Returns true when `text` is a valid state; otherwise `cause` says what is wrong, and where. */
bool yk_statefile_decode(struct yk_slice text, struct yk_durable *state, char cause[YK_CAUSE_MAX]);

/* Loads a state file, without following links, blocking or changing it. Refuses with 78 a file
 * that is absent, corrupt or not regular, with 77 one that others may write, and with 75 after
 * an error that may pass. `config_file` is the node's, for the command that recovers it. */
bool yk_statefile_load(const char *path, const char *config_file, struct yk_durable *state,
                       struct yk_refusal *why);
/* The time since the file was last changed, by the wall clock. 0 when the clock shows an earlier
 * time, or when the file cannot be looked at. */
yk_time yk_statefile_age(const char *path);
/* Creates the first state file (zero version), owned by its directory's owner. Refuses with 73
 * when it exists or cannot be created. */
bool yk_statefile_commission(const char *path, struct yk_refusal *why);

/* Locks STATE.lock until the process ends; the file is never removed. Returns a descriptor that
 * child processes do not inherit, or -1: with 75 when another agent holds the lock or the cause
 * may pass, otherwise with 73. */
int yk_lease_acquire(const char *state_path, struct yk_refusal *why);

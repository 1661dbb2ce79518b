/* mark_store.h - keeps a node's yk_power_mark in two files. The one below /run is written at once,
 * and its absence shows that the host has booted. The one beside the state file survives a boot,
 * and is written in the background. */
#pragma once

#include "config/config.h"
#include "display/power.h"
#include "service/log.h"

struct yk_mark_store;

/* Loads the mark, and sets `has_booted` if it is not from this boot. `log` must outlive the loop.
 * NULL and `why` when memory is short. */
struct yk_mark_store *yk_mark_store_open(uv_loop_t *loop, const struct yk_config *config,
                                         const struct yk_log_source *log,
                                         struct yk_power_mark *mark, bool *has_booted,
                                         struct yk_refusal *why);
/* Writes the files that do not have this mark yet. A failure is logged. */
void yk_mark_store_save(struct yk_mark_store *store, const struct yk_power_mark *mark);
/* The loop finishes the last write, and then frees the store. */
void yk_mark_store_close(struct yk_mark_store *store);

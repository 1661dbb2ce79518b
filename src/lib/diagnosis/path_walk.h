/* path_walk.h - what the checks of a path (path.c) have in common: what they know, how they report
 * a result, and the commands that they suggest. */
#pragma once

#include "diagnosis/path.h"

struct yk_walk {
    struct yk_path_checks *checks;
    const struct yk_path_facts *facts;
    const struct yk_peers *peers;
    const struct yk_peer *consumer, *producer; /* NULL: not known */
};

/* Each adds a check with its result. `name` is borrowed for good; `next` is the command or the step
 * that helps, or "". They return whether the next check makes sense, so that a check can end with
 * `return yk_walk_broken(...)`: only a broken one ends the walk. */
__attribute__((format(printf, 3, 4))) bool yk_walk_ok(struct yk_walk *walk, const char *name,
                                                      const char *format, ...);
__attribute__((format(printf, 4, 5))) bool
yk_walk_broken(struct yk_walk *walk, const char *name, const char *next, const char *format, ...);
__attribute__((format(printf, 4, 5))) bool yk_walk_unchecked(struct yk_walk *walk, const char *name,
                                                             const char *next, const char *format,
                                                             ...);
/* For a problem that does not end the walk. */
__attribute__((format(printf, 5, 6))) bool yk_walk_warning(struct yk_walk *walk,
                                                           enum yk_verdict verdict,
                                                           const char *name, const char *next,
                                                           const char *format, ...);

/* Writes "on 10.0.5.2: COMMAND" to `out` (YK_CHECK_NEXT_MAX bytes). Writes the command alone if the
 * node runs on this host or its address is not known; `peer` may be NULL. */
void yk_walk_at_node(const struct yk_walk *walk, const struct yk_peer *peer, char *out,
                     const char *command);
/* The same for a command about the systemd unit of node `id`, like "systemctl start". */
void yk_walk_unit_command(const struct yk_walk *walk, const struct yk_peer *peer,
                          const struct yk_id *id, const char *verb, char *out);

/* Adds a check if the consumer is part of a video wall. Always returns true. */
bool yk_walk_wall(struct yk_walk *walk);
/* Adds a check if the node is a desk's screen or its input. */
bool yk_walk_desk(struct yk_walk *walk);
/* Inserts that check for a desk's screen before the failed one, which stays last. Returns false. */
bool yk_walk_desk_after_failure(struct yk_walk *walk);

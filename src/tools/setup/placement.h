/* placement.h - rooms, numbers and names, which the control server of this host stores. */
#pragma once

#include <jansson.h>

#include "base/refusal.h"
#include "config/config.h"
#include "core/wire/protocol.h"

struct yk_placement {
    const char *id;
    enum yk_role role;
    const char *room; /* "": unchanged */
    int number;       /* 0: unchanged */
    const void *owner;
    const char *shows; /* the ID of a receiver's transmitter; NULL: not known */
};

struct yk_placements {
    json_t *state; /* the server's response to GET /state; NULL: none runs on this host */
    size_t count;
    struct yk_placement *list;
    json_t *also_offered; /* as in the server's response to the check */
};

/* Fetches the server's state. The caller frees `placements`. */
void yk_placements_open(struct yk_placements *placements);
void yk_placements_free(struct yk_placements *placements);
/* Ignores a placement without room and number. Its texts are borrowed. */
void yk_placements_add(struct yk_placements *placements, struct yk_placement placement);

/* Lets the server check all placements, and calls `refuse` for each problem; `member` is "room",
 * "number" or another one. False and `why` if there is any problem. A source is left out of a room
 * without screens, with a warning, because no screen could then show it. */
bool yk_placements_check(struct yk_placements *placements,
                         void (*refuse)(void *context, const struct yk_placement *placement,
                                        const char *member, const char *text),
                         void *context, struct yk_refusal *why);
/* Prints each room and number that would change, and marks the rooms that would be created. */
void yk_placements_preview(const struct yk_placements *placements);
/* Stores all or none. Does nothing without a server. */
bool yk_placements_save(const struct yk_placements *placements, struct yk_refusal *why);

/* True when the server has this node in a room or a preset. */
bool yk_placements_mention(const struct yk_placements *placements, const char *id,
                           enum yk_role role);
/* Returns the name under which the server lists a node; NULL: it does not know the node. */
const char *yk_placements_name_of(const struct yk_placements *placements, const char *id,
                                  enum yk_role role);
/* Changes members of one screen or source on the server, and owns `body`. */
bool yk_placement_put(const char *id, enum yk_role role, json_t *body, struct yk_refusal *why);

/* Opens and checks `placements` for the --room of one node, unless `room` is "". */
bool yk_placements_check_room(struct yk_placements *placements, const struct yk_config *node,
                              const char *room, struct yk_refusal *why);
/* Stores it, or prints why not. False if the control server has failed. */
bool yk_placements_save_room(const struct yk_placements *placements);

/* heard.h - what each agent has accepted from each other agent since its start. Recorded apart
 * from the core, so that the checkers do not depend on the core. */
#pragma once

#include "sim/check.h"

struct received {
    struct sent *ann;       /* the last announcement, or NULL */
    struct sent *media_ann; /* the last one with media */
    yk_time at;             /* time of the last announcement, by the receiver's clock */
    struct sent *twin;      /* the last announcement by another host than that of `ann`, or NULL */
    yk_time twin_at;
    bool gone; /* a bye came after that */
};

struct heard_all;

struct heard_all *heard_make(const struct world *world);
void heard_free(struct heard_all *all);
void heard_boot(struct heard_all *all, const struct world *world, const struct agent *agent);
void heard_step(struct heard_all *all, const struct agent *agent, const struct step *step);

/* Returns what `agent` has received from the node with that number. */
const struct received *heard_of(const struct world *world, const struct agent *agent,
                                uint32_t number);

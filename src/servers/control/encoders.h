/* encoders.h - the connected encoders of Laptop sources, and their pipes (media/presenting.h).
 * It never waits for an encoder, and does not trust its packets. */
#pragma once

#include <sys/queue.h>
#include <sys/un.h>

#include "control/surface.h"

/* Zeroed at first. */
struct yk_encoders {
    struct yk_surfaces *surfaces; /* for the loop and the core */
    struct sockaddr_un address;
    int listener;
    uv_poll_t poll;
    LIST_HEAD(, yk_encoder_peer) links; /* newest first */
};

/* To be called before any thread starts, because it changes the umask. A failure is only logged. */
void yk_encoders_open(struct yk_encoders *encoders, struct yk_surfaces *surfaces);
void yk_encoders_close(struct yk_encoders *encoders);

/* Does not step the core. */
void yk_encoders_perform(struct yk_encoders *encoders, const struct yk_laptop_order *order);
/* Gives the core the results of its orders. To be called after its steps. */
void yk_encoders_report(struct yk_encoders *encoders);

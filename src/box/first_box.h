/* first_box.h - starts a site on a box, and keeps its control server reachable. For root. */
#pragma once

#include "box/state.h"

/* Safe to repeat, also after a power cut. Writes where the browser goes next to `reply`. The box
 * stays waiting: its admin adopts it like any other. */
bool yk_first_box_start(struct yk_box_state *state, const struct yk_box_request *request,
                        struct yk_box_reply *reply, struct yk_refusal *why);
/* Refuses while the code is the only way into the box's own site. */
bool yk_first_box_check_owner(struct yk_refusal *why);
/* Moves the web UI and its certificate to the box's address, if that has changed. */
bool yk_first_box_follow_address(const struct yk_box_state *state, struct yk_refusal *why);
/* Stops the control server, on a copied disk. Keeps key and database,
 * because this may be the only copy of them. */
bool yk_first_box_suspend(struct yk_refusal *why);

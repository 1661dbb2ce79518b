/* first_box.h - starts a site on a box, and keeps its control server reachable. For root. */
#pragma once

#include "box/state.h"

/* Refuses a browser with a wrong date, and a host that an administrator has joined to a site. */
bool yk_first_box_check_start(const struct yk_box_state *state,
                              const struct yk_box_request *request, struct yk_refusal *why);
/* Safe to repeat, also after a power cut. Writes where the browser goes next to `reply`. The box
 * stays waiting: its admin adopts it like any other. */
bool yk_first_box_start(struct yk_box_state *state, const struct yk_box_request *request,
                        struct yk_box_reply *reply, struct yk_refusal *why);
/* Refuses while the code is the only way into the box's own site. */
bool yk_first_box_check_owner(struct yk_refusal *why);
/* Makes the control server follow the box's addresses from its next start, and gives it a name. */
bool yk_first_box_mark(struct yk_refusal *why);
/* Renews the certificate if that is due, and tells the TV where the web UI is. */
bool yk_first_box_refresh(const struct yk_box_state *state, struct yk_refusal *why);
/* Makes an authority for the box's name and current address. */
bool yk_first_box_replace_authority(const struct yk_box_state *state, struct yk_refusal *why);
/* Stops the control server, on a copied disk. Keeps key and database,
 * because this may be the only copy of them. */
bool yk_first_box_suspend(struct yk_refusal *why);

/* port.h - moves a box's site to the Ethernet port that has the cable. For root. */
#pragma once

#include "box/state.h"

/* The port of adoption is used whenever it has a link, so a box with a second network returns from
 * there. Restarts the nodes and the control server after a move. An interface that an administrator
 * has put into site.json stays. */
bool yk_box_follow_port(struct yk_box_state *state, struct yk_refusal *why);

/* moves.h - a USB source serves one port, so a line that gives it to a port takes it from the ports
 * that hold it (docs/control/switching.md#usb-sources). route.c sends the lines. */
#pragma once

#include "control/core/switching/switch.h"

/* Iterates over the other ports that have the line's USB source, or were asked to take it. Start
 * with NULL; NULL ends. */
struct yk_device *yk_move_next_holder(const struct yk_switch_line *line, struct yk_device *after);
/* True when the request has a line of its own that will switch this port. */
bool yk_move_is_switching(const struct yk_switch *request, const struct yk_device *port);
/* True when the request's account may unpair this port: it sees the port, the screen that the port
 * follows, or the desk whose source it has. */
bool yk_move_may_release(const struct yk_switch *request, const struct yk_device *port);

/* Refuses an open line whose source the request also gives to another port, or whose holder may not
 * be unpaired. Returns whether it is still open. */
bool yk_move_admit(struct yk_switch_line *line);
void yk_admit_moves(struct yk_switch *request);

/* True while a queued line waits for another port to confirm that it has left the source. */
bool yk_move_waits(const struct yk_switch_line *line);
/* Decides a line whose source another port still holds after that wait, and returns false. */
bool yk_move_is_clear(struct yk_switch_line *line);

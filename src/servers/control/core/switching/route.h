/* route.h - brings a screen to its source: sends the intent of one line at a time, and repeats it
 * (docs/protocol.md#tools). answers.h handles what comes back. */
#pragma once

#include "control/core/switching/goal.h"

/* The rights with which a line is admitted. Following needs no right to the follower. */
struct yk_rights yk_route_rights(const struct yk_switch_line *line);
/* Decides an open line that may not be sent now, and returns false; or true. */
bool yk_route_may_leave(struct yk_switch_line *line, const struct yk_device *screen);
/* Sends a line that was admitted, or queues it behind the one that is under way. In a dry run it
 * gets the result that would come. Ports that hold its USB source get lines that unpair them. */
void yk_route_submit(struct yk_switch_line *line);
/* Gives the screen's `sent` line a version above all that are known, and sends it. */
void yk_route_author(struct yk_control *control, struct yk_device *screen);
/* Sends what the screen is asked, once more: its tile, then the intent. */
void yk_route_repeat(struct yk_control *control, const struct yk_device *screen);
/* Does what is due for one screen, or for all. */
void yk_route_advance(struct yk_control *control, struct yk_device *screen);
void yk_routes_advance(struct yk_control *control);
/* Releases a line that a newer switch has overtaken; `by` names who made that. */
void yk_route_supersede(struct yk_switch_line **place, const char *by);
/* Handles a "superseded" acknowledgment of the screen's `asked` version. An open line first waits
 * briefly for the announcement that names the winning version (ADR 9). */
void yk_route_on_superseded(struct yk_control *control, struct yk_device *screen);
/* Gives lines to the followers of a screen that has acknowledged this line. */
void yk_route_follow(const struct yk_switch_line *leader);
/* Lets a follower that has announced itself follow a switch that it has `missed`, if it may by now. */
void yk_route_catch_up(struct yk_control *control, struct yk_device *follower);

/* Records a switch that bypassed control and that the screen has not confirmed yet. */
void yk_route_expect_foreign(struct yk_control *control, struct yk_device *screen,
                             const struct yk_version *version, struct yk_id source);

/* The position that a request for the source and tile of `wanted` leads to from `goal`, on a screen
 * that shows `shown`. */
struct yk_position yk_position_after(const struct yk_position *shown,
                                     const struct yk_position *goal,
                                     const struct yk_position *wanted,
                                     const struct yk_switch *request);

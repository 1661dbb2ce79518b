/* wall.h - describes a screen's video wall from what the screens announce. Nodes record no wall:
 * it is the screens that show tiles of the same layout from the same source. */
#pragma once

#include "diagnosis/verdict.h"

#define YK_WALL_PLACE_MAX 48
#define YK_WALL_TEXT_MAX 512

/* Writes "row 1, column 2 of a 2x2 wall", and returns `out`. */
const char *yk_wall_place(char out[YK_WALL_PLACE_MAX], struct yk_tile tile);
/* Cause and remedy for a consumer without `tile` in its `can`. */
const char *yk_wall_remedy(const struct yk_peer *screen);

struct yk_wall_report {
    unsigned gaps;         /* tiles that are missing, or whose screen is off or has a problem */
    struct yk_id troubled; /* the first such screen; none if tiles are only missing */
    char text[YK_WALL_TEXT_MAX]; /* the screen's place, and the first gaps */
};
/* False when the screen shows the whole picture. A screen that is off or has a problem itself gets
 * only its place. */
bool yk_wall_report(struct yk_wall_report *report, const struct yk_peers *peers,
                    const struct yk_peer *screen);

/* A wall that lacks a tile is one problem. A screen with a fault is a problem of its own. */
struct yk_wall_problem {
    unsigned screen_count; /* the wall's working screens */
    char text[YK_WALL_TEXT_MAX];
};
/* True for exactly one screen of such a wall. */
bool yk_wall_problem(struct yk_wall_problem *problem, const struct yk_peers *peers,
                     const struct yk_peer *screen);

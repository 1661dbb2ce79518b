/* The check of a path that concerns the screen's video wall. */
#include <stdio.h>

#include "diagnosis/path_walk.h"
#include "diagnosis/wall.h"

/* Another screen's problem is not this one's, so this only warns. */
bool yk_walk_wall(struct yk_walk *walk)
{
    char next[YK_CHECK_NEXT_MAX] = "switch all screens of the wall again, with --wall";
    struct yk_wall_report wall;

    if (!yk_wall_report(&wall, walk->peers, walk->consumer)) {
        return true;
    }
    if (wall.gaps == 0) {
        return yk_walk_ok(walk, "wall", "%s", wall.text);
    }
    if (wall.troubled.size > 0) {
        snprintf(next, sizeof next, "yoke why %s%s", wall.troubled.text, walk->facts->options);
    }
    walk->checks->is_wall_incomplete = true;
    return yk_walk_unchecked(walk, "wall", next, "%s", wall.text);
}

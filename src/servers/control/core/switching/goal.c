#include "control/core/switching/goal.h"

const struct yk_position *yk_route_goal(const struct yk_control *control,
                                        const struct yk_device *screen)
{
    const struct yk_asked *newest =
        yk_version_compare(&screen->foreign.version, &screen->asked.version) > 0 ? &screen->foreign
                                                                                 : &screen->asked;

    return screen->queued != NULL         ? &screen->queued->wanted
           : yk_is_asked(control, newest) ? &newest->position
                                          : &screen->position;
}

bool yk_is_switched_since(const struct yk_switch *undo, const struct yk_device *screen)
{
    const struct yk_position *goal = yk_route_goal(undo->control, screen);

    return (goal->panel == undo->panel ? goal->others : goal->request) > undo->undoes;
}

#include "screen/displays.h"

struct yk_display_plan yk_displays_plan(const struct yk_displays *displays)
{
    bool has_picture = (displays->connected & displays->on) != 0;
    struct yk_display_plan plan = {.settled = displays->settled | displays->on};

    /* Xorg starts with every connected display on, unless it is configured otherwise. */
    if (displays->is_first && has_picture) {
        plan.settled |= displays->connected;
    }
    /* A built-in panel is never connected late. */
    plan.switch_on = displays->connected & ~plan.settled & ~displays->built_in;
    /* An output stays on when its TV disappears, as many do in standby. It is released only if no
     * display shows anything while another waits that has no screen of its own: the cable was moved. */
    if ((plan.switch_on & ~displays->wanted) != 0 && !has_picture) {
        plan.switch_off = displays->on;
        plan.settled &= ~displays->on;
    }
    return plan;
}

#include "control/core/schedules/scheduler_state.h"

#include "control/core/model/devices.h"

#define SCREENS_WAIT (90 * YK_SECOND) /* for screens that boot more slowly than the server */
#define CLOCK_WAIT (600 * YK_SECOND)  /* for NTP, before our clock counts against the nodes' */

const struct yk_zone *yk_scheduler_zone(const struct yk_control *control)
{
    return &control->scheduler->zone;
}

bool yk_scheduler_is_running(const struct yk_control *control, json_int_t serial)
{
    return control->scheduler->running == serial;
}

static bool is_screen_missing(struct yk_control *control)
{
    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        if ((*at)->role == YK_ROLE_CONSUMER && !yk_device_is_live(control, *at)) {
            return true;
        }
    }
    return false;
}

const char *yk_scheduler_delay(struct yk_control *control)
{
    const struct yk_node_clocks *clocks = &control->clocks;
    yk_time heard_since = control->scheduler->heard_since;

    if (json_object_get(control->notes, "network") != NULL) {
        return "delayed: the control server has no network";
    }
    /* Beyond YK_SEQ_FUTURE, server and nodes drop each other's frames. */
    if (clocks->verdict == YK_CLOCK_DISPUTED &&
        (yk_clock_distance(clocks->ahead_ms) > YK_SEQ_FUTURE ||
         control->now < clocks->settled_at + CLOCK_WAIT)) {
        return "delayed: the control server's clock disagrees with the nodes' clocks";
    }
    if (heard_since == YK_TIME_NEVER || control->now < heard_since + YK_LISTEN_TIME ||
        clocks->verdict == YK_CLOCK_UNKNOWN || control->now < clocks->settled_at ||
        (control->now < heard_since + SCREENS_WAIT && is_screen_missing(control))) {
        return "delayed: waiting for the screens to come online";
    }
    return NULL;
}

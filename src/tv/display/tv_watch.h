/* tv_watch.h - decides what it means that no TV is connected. No I/O, no clock.
 *
 * Many TVs disconnect in standby, so that is only a warning. It is a fault once yoke has switched
 * the TV on, and it has not appeared in time. */
#pragma once

#include "display/power.h"
#include "display/settings.h"

#define YK_TV_WAIT (120 * YK_SECOND)

/* Starts zeroed. */
struct yk_tv_watch {
    yk_time last_switch;   /* the last attempt's `switched_on_at` */
    yk_time awaited_since; /* the first of them since a TV was last seen or switched off; 0: none */
};

struct yk_tv_facts {
    bool is_connected, is_absent; /* neither: the player cannot tell */
    bool is_paired;
    enum yk_display_type control;
    const struct yk_power_machine *power; /* NULL: `power` was never set */
};

/* Returns the display's faults and warnings, including that of yk_power_fault. Call it after each
 * change, and every few seconds. */
yk_faults yk_tv_watch_update(struct yk_tv_watch *watch, const struct yk_tv_facts *facts,
                             yk_time now);

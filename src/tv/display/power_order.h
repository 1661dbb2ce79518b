/* power_order.h - compares the orders of power.h. */
#pragma once

#include "display/power.h"

/* Only "auto" depends on the pairing. */
static inline struct yk_power_order yk_power_order_relevant(const struct yk_power_order *order)
{
    bool is_auto = order->power == YK_POWER_AUTO;

    return (struct yk_power_order){order->power, order->stamp, is_auto ? order->pairing : 0,
                                   is_auto && order->is_paired};
}

static inline enum yk_power yk_power_order_target(const struct yk_power_order *order)
{
    return order->power == YK_POWER_ON || order->is_paired ? YK_POWER_ON : YK_POWER_OFF;
}

static inline yk_time yk_power_order_wait(const struct yk_power_order *order)
{
    return yk_power_order_target(order) == YK_POWER_ON ? YK_POWER_ON_WAIT : YK_POWER_OFF_WAIT;
}

static inline bool yk_power_order_equal(const struct yk_power_order *a,
                                        const struct yk_power_order *b)
{
    return a->power == b->power && a->stamp == b->stamp && a->pairing == b->pairing &&
           a->is_paired == b->is_paired;
}

/* orders.h - everything that somebody has asked a device to do, whatever the server made of it. */
#pragma once

#include "venue.h"

#define ANYTHING (-1) /* the value of an undo */

struct run;

struct order {
    int place;
    enum aspect aspect;
    int value;
    const struct account *who; /* NULL: a remote control or a replacement, which pass locks */
    struct run *run;           /* NULL: by hand */
    yk_time given_at, expires_at;
    struct order *older; /* for the same place and aspect */
    bool has_waited;     /* it is a run's, and the end of a lock has brought it */
};

#define EACH_ORDER(item, place, aspect)                                        \
    for (struct order * (item) = orders_newest(place, aspect); (item) != NULL; \
         (item) = (item)->older)

void orders_begin(void);
void orders_add(int place, enum aspect aspect, int value, const struct account *who,
                struct run *run);
struct order *orders_newest(int place, enum aspect aspect);
/* Keeps the orders open that cannot be carried out yet. To be called every second. */
void orders_extend(void);

static inline bool order_is_open(const struct order *order)
{
    return bar.now < order->expires_at;
}

static inline bool order_allows(const struct order *order, int value)
{
    return order->value == value || order->value == ANYTHING;
}

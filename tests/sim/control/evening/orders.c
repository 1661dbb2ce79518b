#include "orders.h"

#include <assert.h>

#define ORDERS_MAX 8192
#define LIFETIME (45 * YK_SECOND) /* a source takes a channel for 30 s, and its tuner may be slow */

static struct order orders[ORDERS_MAX];
static struct order *newest[BAR_NODES][ASPECTS];
static size_t count;

void orders_begin(void)
{
    count = 0;
    memset(newest, 0, sizeof newest);
}

void orders_add(int place, enum aspect aspect, int value, const struct account *who,
                struct run *run)
{
    assert(count < ORDERS_MAX);
    orders[count] = (struct order){
        place, aspect, value, who, run, bar.now, bar.now + LIFETIME, newest[place][aspect], false};
    newest[place][aspect] = &orders[count++];
}

struct order *orders_newest(int place, enum aspect aspect)
{
    return newest[place][aspect];
}

static bool has_to_wait(const struct order *order)
{
    bool is_out_of_reach = bar.control == NULL || bar.nodes[order->place].core == NULL ||
                           venue.places[order->place].installed_at == YK_TIME_NEVER;

    return (is_out_of_reach && order->aspect != CHANNEL) ||
           (order->run != NULL && venue_uptime(0) < CATCH_UP_WAIT);
}

void orders_extend(void)
{
    for (struct order *order = orders; order < orders + count; order++) {
        if (order_is_open(order) && has_to_wait(order)) {
            order->expires_at = bar.now + LIFETIME;
        }
    }
}

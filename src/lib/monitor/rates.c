#include "monitor/rates.h"

/* The frames of one sender. */
struct sender {
    struct yk_entry entry;
    struct yk_rate frames;
};

size_t yk_rates_memory(uint32_t tracked)
{
    return yk_table_memory(tracked, sizeof(struct sender));
}

void yk_rates_init(struct yk_rates *rates, void *memory, uint32_t tracked, uint64_t hash_seed)
{
    memset(rates, 0, sizeof *rates);
    yk_table_init(&rates->senders, memory, tracked, sizeof(struct sender), hash_seed);
}

static struct sender *sender_of(struct yk_rates *rates, const struct yk_id *id)
{
    struct sender *sender = yk_table_find(&rates->senders, id);

    if (sender == NULL) {
        if (rates->senders.count == rates->senders.capacity) {
            yk_table_remove(&rates->senders, yk_table_oldest(&rates->senders));
        }
        sender = yk_table_add(&rates->senders, id);
    }
    yk_table_touch(&rates->senders, sender);
    return sender;
}

void yk_rates_receive(struct yk_rates *rates, const struct yk_received_frame *received)
{
    rates->received.windows[rates->window]++;
    if (received->verdict == YK_DROP_NONE) {
        sender_of(rates, &received->frame.origin)->frames.windows[rates->window]++;
    } else {
        rates->dropped.windows[rates->window]++;
    }
}

static void begin_window(struct yk_rates *rates)
{
    struct sender *sender = yk_table_oldest(&rates->senders);

    rates->window = (rates->window + 1) % (YK_RATE_WINDOWS + 1);
    rates->whole += rates->whole < YK_RATE_WINDOWS ? 1 : 0;
    rates->received.windows[rates->window] = rates->dropped.windows[rates->window] = 0;
    for (; sender != NULL; sender = yk_table_next(&rates->senders, sender)) {
        sender->frames.windows[rates->window] = 0;
    }
}

void yk_rates_pass(struct yk_rates *rates, yk_time now)
{
    if (rates->window_end == 0) {
        rates->window_end = now + YK_RATE_WINDOW;
    }
    for (unsigned i = 0; rates->window_end <= now && i <= YK_RATE_WINDOWS; i++) {
        begin_window(rates);
        rates->window_end += YK_RATE_WINDOW;
    }
    if (rates->window_end <= now) { /* we were delayed by more than all windows: they are empty */
        rates->window_end = now + YK_RATE_WINDOW;
    }
}

unsigned yk_rates_tenths(const struct yk_rates *rates, const struct yk_rate *count)
{
    uint64_t sum = 0;

    for (size_t i = 0; i <= YK_RATE_WINDOWS; i++) {
        sum += i != rates->window ? count->windows[i] : 0;
    }
    return rates->whole == 0 ? 0
                             : (unsigned)(sum * 10 * YK_SECOND / (rates->whole * YK_RATE_WINDOW));
}

unsigned yk_rates_of(const struct yk_rates *rates, const struct yk_id *id)
{
    const struct sender *sender = yk_table_find(&rates->senders, id);

    return sender != NULL ? yk_rates_tenths(rates, &sender->frames) : 0;
}

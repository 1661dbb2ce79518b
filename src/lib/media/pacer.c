#include "media/pacer.h"

#define COUNT_PERIOD_US 250000
#define HEADROOM 4 /* times the average rate; a busy host oversleeps */

int64_t yk_pacer_due(const struct yk_pacer *pacer, size_t size)
{
    size_t limit = pacer->burst_limit > YK_BURST_SIZE ? pacer->burst_limit : YK_BURST_SIZE;

    return pacer->burst + size > limit ? pacer->sent_at + YK_BURST_PAUSE_US : 0;
}

void yk_pacer_sent(struct yk_pacer *pacer, size_t size, int64_t before, int64_t after)
{
    int64_t elapsed = after - pacer->counted_at;

    pacer->burst = size + (before - pacer->sent_at < YK_BURST_PAUSE_US ? pacer->burst : 0);
    pacer->sent_at = after;
    pacer->counted += size;
    if (elapsed >= COUNT_PERIOD_US) {
        pacer->burst_limit = (size_t)((int64_t)pacer->counted * HEADROOM * 1000 / elapsed);
        pacer->counted_at = after;
        pacer->counted = 0;
    }
}

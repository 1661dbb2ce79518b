#include "snooper/conformance/copies.h"

#include "core/site/clocks.h"

#define DELAY_MIN_MS 750 /* no rule reports an earlier copy */
#define TOLERANCE (250 * YK_MS)

/* Returns YK_COPY_DELAYS_MAX for an unknown delay. */
static size_t find(const struct yk_copies *copies, int64_t ms)
{
    size_t at = 0;

    while (at < YK_COPY_DELAYS_MAX && yk_clock_distance(copies->delays[at].ms - ms) > TOLERANCE) {
        at++;
    }
    return at;
}

int64_t yk_copies_note(struct yk_copies *copies, const struct yk_observer *observer,
                       const struct yk_received_frame *received)
{
    const struct yk_frame *frame = &received->frame;
    int64_t wall_ns = (int64_t)yk_wall_at(&observer->site.receiver.wall, received->now), ms;
    const struct yk_peer *peer;
    struct yk_copy_delay *delay;

    if (!received->trusted || received->verdict == YK_DROP_NONE || frame->type != YK_TYPE_ANN) {
        return 0;
    }
    peer = yk_peers_find(&observer->site.peers, &frame->origin);
    if (peer == NULL ||
        memcmp(peer->source.accepted_at.ip, received->from.ip, sizeof received->from.ip) != 0) {
        return 0;
    }
    ms = peer->clock_ahead_ms - yk_clock_ahead(frame->ts_ms, wall_ns);
    if (ms < DELAY_MIN_MS) {
        return 0;
    }
    delay = &copies->delays[find(copies, ms)];
    if (delay == &copies->delays[YK_COPY_DELAYS_MAX]) {
        delay = &copies->delays[copies->added++ % YK_COPY_DELAYS_MAX];
        *delay = (struct yk_copy_delay){.first = frame->origin};
    }
    delay->ms = ms; /* follows the drift of the clocks */
    delay->is_shared |= !yk_id_equal(&delay->first, &frame->origin);
    return delay->is_shared ? ms : 0;
}

bool yk_copies_explain(const struct yk_copies *copies, int64_t delay_ms)
{
    size_t at = find(copies, delay_ms);

    return at < YK_COPY_DELAYS_MAX && copies->delays[at].is_shared;
}

#include "core/site/clocks.h"

#define FAR_MS (INT64_MAX / 4) /* beyond any real clock; timestamps are clamped to it */

int64_t yk_clock_ahead(int64_t ts_ms, int64_t wall_ns)
{
    ts_ms = ts_ms > FAR_MS ? FAR_MS : ts_ms < -FAR_MS ? -FAR_MS : ts_ms;
    return ts_ms - wall_ns / (int64_t)YK_MS;
}

bool yk_clock_is_recording(int64_t ts_ms, int64_t wall_ns)
{
    return yk_clock_ahead(ts_ms, wall_ns) < -(int64_t)(YK_SEQ_FUTURE / YK_MS);
}

yk_time yk_clock_distance(int64_t ahead_ms)
{
    return yk_time_of_ms(ahead_ms < 0 ? -(uint64_t)ahead_ms : (uint64_t)ahead_ms);
}

bool yk_clock_is_apart(int64_t ahead_ms)
{
    return yk_clock_distance(ahead_ms) > YK_CLOCK_APART;
}

static void insert(int64_t *sorted, unsigned count, int64_t value)
{
    for (; count > 0 && sorted[count - 1] > value; count--) {
        sorted[count] = sorted[count - 1];
    }
    sorted[count] = value;
}

void yk_clocks_compare(struct yk_clocks *clocks, const struct yk_peers *peers, yk_time since)
{
    yk_clocks_compare_others(clocks, peers, since, NULL);
}

static bool is_at(const struct yk_peer *peer, const uint8_t *host)
{
    return host != NULL && yk_peer_place(peer).network == YK_OWN_NETWORK &&
           memcmp(yk_peer_host(peer), host, sizeof peer->source.address.ip) == 0;
}

/* Sorts the differences between our clock and the peers', and returns their number. */
static unsigned collect(int64_t *sorted, const struct yk_peers *peers, yk_time since,
                        const uint8_t *host)
{
    const struct yk_peer *peer = NULL;
    unsigned count = 0;

    while (count < YK_CLOCK_PEERS && (peer = yk_peers_next_live(peers, peer)) != NULL &&
           peer->last_ann >= since) {
        if (peer->has_clock && !is_at(peer, host)) {
            insert(sorted, count++, -peer->clock_ahead_ms);
        }
    }
    return count;
}

int64_t yk_clocks_site_ahead(const struct yk_peers *peers, yk_time since)
{
    int64_t sorted[YK_CLOCK_PEERS + 1];
    unsigned count = collect(sorted, peers, since, NULL);

    insert(sorted, count, 0);
    return -sorted[count / 2];
}

void yk_clocks_compare_others(struct yk_clocks *clocks, const struct yk_peers *peers, yk_time since,
                              const uint8_t *host)
{
    int64_t sorted[YK_CLOCK_PEERS], low, high;
    unsigned count = collect(sorted, peers, since, host);

    *clocks = (struct yk_clocks){.peers = count};
    if (count > 0) {
        low = sorted[(count - 1) / 2];
        high = sorted[count / 2];
        clocks->ahead_ms = yk_clock_distance(low) < yk_clock_distance(high) ? low : high;
    }
}

bool yk_clock_check_update(struct yk_clock_check *check, const struct yk_peers *peers,
                           yk_time since, yk_time now)
{
    bool before = check->is_reported;
    struct yk_clocks clocks;

    yk_clocks_compare(&clocks, peers, since);
    if (clocks.peers == 0) {
        return false;
    }
    check->clocks = clocks;
    if (yk_clock_distance(clocks.ahead_ms) <= (before ? YK_CLOCK_LEVEL : YK_CLOCK_APART)) {
        check->since = YK_TIME_NEVER;
        check->is_reported = false;
    } else if (!before) {
        check->since = now < check->since ? now : check->since;
        check->is_reported = now - check->since >= YK_CLOCK_SETTLE_TIME;
    }
    return check->is_reported != before;
}

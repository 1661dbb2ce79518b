#include "monitor/history_gap.h"

#include <assert.h>
#include <string.h>

#include "core/wire/times.h"

/* Longer than a node's pause between announcements, and shorter than the rest of its timeout. */
static constexpr yk_time SILENCE = YK_PEER_TIMEOUT / 2;

yk_time yk_gap_clock(const struct yk_gap *gap, yk_time now)
{
    return gap->state == YK_GAP_CLOSED ? now - gap->total : gap->began_at;
}

void yk_gap_open(struct yk_gap *gap, enum yk_gap_cause cause, yk_time now)
{
    if (gap->state == YK_GAP_CLOSED) {
        gap->began_at = yk_gap_clock(gap, now);
        gap->state = YK_GAP_WAITING;
        gap->ended_at = YK_TIME_NEVER;
    }
    gap->cause = cause;
    gap->timeout_left = YK_GAP_TIMEOUT;
    gap->due = cause == YK_GAP_CAPTURE ? YK_TIME_NEVER : now + YK_GAP_TIMEOUT;
    if (cause == YK_GAP_CAPTURE) {
        gap->deaf_at = YK_TIME_NEVER;
    }
}

static bool is_from(const struct yk_peer *peer, const struct yk_peer *other)
{
    return other != nullptr &&
           memcmp(peer->source.address.ip, other->source.address.ip, sizeof(uint8_t[4])) == 0;
}

yk_time yk_gap_open_if_silent(struct yk_gap *gap, const struct yk_peers *peers,
                              const struct yk_peer *lost, yk_time now)
{
    const struct yk_peer *peer = nullptr, *spared = nullptr;
    yk_time last = gap->ended_at;
    bool has_second_host = false;

    if (gap->state != YK_GAP_CLOSED) {
        return 0;
    }
    /* Only this host may still be heard. A capture does not say which one that is. */
    while ((peer = yk_peers_next_live(peers, peer)) != nullptr && now < peer->last_ann + SILENCE) {
        spared = spared != nullptr ? spared : peer;
        if (is_from(lost, peer) || !is_from(peer, spared) ||
            (gap->is_live && !yk_gap_is_here(gap, peer->source.address))) {
            return 0;
        }
    }
    for (peer = nullptr; (peer = yk_peers_next(peers, peer)) != nullptr;) {
        if (peer->presence != YK_PRESENCE_GONE && peer->last_ann >= lost->last_ann &&
            !is_from(peer, spared)) {
            has_second_host |= !is_from(peer, lost);
            last = peer->last_ann > last ? peer->last_ann : last;
        }
    }
    if (!has_second_host || now < last + SILENCE) {
        return 0;
    }
    yk_gap_open(gap, YK_GAP_SILENCE, last);
    if (spared != nullptr) {
        memcpy(gap->address, spared->source.address.ip, sizeof gap->address);
    } else {
        gap->deaf_at = YK_TIME_NEVER;
    }
    return now - last;
}

void yk_gap_network(struct yk_gap *gap, bool has_network, const uint8_t address[4], yk_time now)
{
    gap->is_live = true;
    if (address != NULL) {
        memcpy(gap->address, address, sizeof gap->address);
    } else {
        gap->deaf_at = now;
    }
    if (gap->state == YK_GAP_WAITING && !has_network) {
        gap->state = YK_GAP_CUT_OFF;
        gap->timeout_left = gap->due > now ? gap->due - now : 0;
    } else if (gap->state == YK_GAP_CUT_OFF && has_network) {
        gap->state = YK_GAP_WAITING;
        gap->due = now + gap->timeout_left;
    }
}

bool yk_gap_receive(struct yk_gap *gap, const struct yk_receiver *receiver,
                    const struct yk_received_frame *received, yk_time now)
{
    bool is_other_host = received->verdict == YK_DROP_NONE && !yk_gap_is_here(gap, received->from);

    if (received->verdict == YK_DROP_NONE) {
        gap->deaf_at = yk_earlier(gap->deaf_at, now);
    }
    if (gap->state == YK_GAP_WAITING && (is_other_host || gap->cause == YK_GAP_CAPTURE)) {
        return true;
    }
    if (gap->cause == YK_GAP_CLOCK_BACK && received->verdict == YK_DROP_STALE &&
        yk_receiver_is_ahead(receiver, received->frame.seq, now)) {
        yk_gap_open(gap, YK_GAP_CLOCK_BACK, now); /* we are still unable to hear */
        gap->deaf_at = now;
    }
    return false;
}

yk_time yk_gap_deadline(const struct yk_gap *gap)
{
    return gap->state == YK_GAP_WAITING ? gap->due : YK_TIME_NEVER;
}

void yk_gap_close(struct yk_gap *gap, yk_time now)
{
    /* A wait in vain counts as listening. In any case, the clock is past `began_at` afterwards. */
    yk_time listened = now >= gap->due ? YK_PEER_TIMEOUT : 1;

    assert(gap->state == YK_GAP_WAITING);
    gap->state = YK_GAP_CLOSED;
    gap->ended_at = now;
    gap->deaf_at = yk_earlier(gap->deaf_at, now);
    gap->total = now - (gap->began_at + listened); /* may wrap, which the clock undoes */
}

bool yk_gap_is_here(const struct yk_gap *gap, struct yk_address address)
{
    return address.network == YK_OWN_NETWORK &&
           memcmp(address.ip, gap->address, sizeof address.ip) == 0;
}

bool yk_gap_may_hide(const struct yk_gap *gap, const struct yk_peer *peer, yk_time since)
{
    bool is_here = peer != NULL && yk_gap_is_here(gap, peer->source.address);

    return since < (is_here ? gap->deaf_at : gap->ended_at);
}

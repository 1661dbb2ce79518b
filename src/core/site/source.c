#include "core/site/source.h"

#include "core/site/reach.h"

static bool is_same(struct yk_address a, struct yk_address b)
{
    return memcmp(a.ip, b.ip, sizeof a.ip) == 0 && a.network == b.network;
}

/* The sender's own address. Behind a relay, only an announcement states it; NULL: not known. */
static const uint8_t *host_of(const struct yk_frame *frame, const struct yk_address *from)
{
    if (from->network == YK_OWN_NETWORK) {
        return from->ip;
    }
    return frame->type == YK_TYPE_ANN && frame->as.ann.traits.address.ip[0] != 0
               ? frame->as.ann.traits.address.ip
               : NULL;
}

/* True when the frame comes from the sender of the last accepted one. All nodes of another network
 * come from one address, so their hosts are compared too. */
static bool is_accepted_sender(const struct yk_source *source, const struct yk_frame *frame,
                               struct yk_address from)
{
    const uint8_t *host = host_of(frame, &from);

    return is_same(source->accepted_at, from) &&
           (host == NULL || memcmp(host, source->accepted_host, sizeof source->accepted_host) == 0);
}

static void set_host(uint8_t out[4], const uint8_t *host)
{
    memcpy(out, host != NULL ? host : (const uint8_t[4]){0}, 4);
}

static void move(struct yk_source *source, struct yk_address to, yk_time now)
{
    source->other = source->address;
    source->address = to;
    source->received = now;
}

/* Updates the address for an accepted frame or its duplicate. The host that sends a duplicate only
 * repeats the frame of another. */
static void note_address(struct yk_source *source, enum yk_drop drop, struct yk_address from,
                         yk_time now)
{
    if (drop == YK_DROP_DUP) {
        if (is_same(source->address, from) && !is_same(source->accepted_at, from)) {
            move(source, source->accepted_at, now);
        }
    } else if (is_same(source->address, from)) {
        source->received = now;
    } else if (source->address.ip[0] == 0 || now >= source->received + YK_SOURCE_HOLD) {
        move(source, from, now);
    }
}

/* Remembers the first frame accepted from an address, to compare frames from other addresses with
 * it. Later ones would hide a second sender whose clock is behind. */
static void note_accepted(struct yk_source *source, const struct yk_frame *frame,
                          struct yk_address from)
{
    bool is_another = !is_accepted_sender(source, frame, from);

    if (frame->ts_ms > source->latest_ms) {
        source->latest_ms = frame->ts_ms;
    }
    if (source->mark_seq == 0 || is_another) {
        source->mark_seq = frame->seq;
        source->mark_ms = source->latest_ms;
    }
    if (is_another) {
        set_host(source->accepted_host, host_of(frame, &from));
    }
    source->accepted_at = from;
}

/* The numbers and the timestamps of one sender both increase, and a copy repeats both. So when a
 * frame from another address has no higher number than the remembered one but a later timestamp, a
 * second sender made it. A single sender's clock may have been set back, so the timestamp must be
 * later than all that were seen until then. */
static bool note_stale(struct yk_source *source, const struct yk_frame *frame,
                       struct yk_address from, yk_time now)
{
    bool was_two = source->is_two;

    if (is_accepted_sender(source, frame, from) || source->mark_seq == 0) {
        return false;
    }
    if (frame->seq > source->mark_seq) {
        source->mark_seq = 0; /* the remembered frame is too old to compare with */
        return false;
    }
    if (frame->ts_ms <= source->mark_ms) {
        return false;
    }
    source->mark_ms = frame->ts_ms;
    if (frame->ts_ms > source->latest_ms) {
        source->latest_ms = frame->ts_ms;
    }
    source->other = is_same(source->address, from) ? source->accepted_at : from;
    set_host(source->hosts[0], source->accepted_host);
    set_host(source->hosts[1], host_of(frame, &from));
    source->is_two |= source->is_suspect; /* only the second such frame is enough */
    source->is_suspect = true;
    source->proved = now;
    return source->is_two && !was_two;
}

bool yk_source_note(struct yk_source *source, const struct yk_frame *frame, enum yk_drop drop,
                    struct yk_address from, yk_time now)
{
    if (now >= source->proved + YK_SOURCE_MEMORY) {
        source->is_two = source->is_suspect = false;
    }
    if (drop == YK_DROP_STALE) {
        return note_stale(source, frame, from, now);
    }
    note_address(source, drop, from, now);
    if (drop == YK_DROP_NONE) {
        note_accepted(source, frame, from);
    }
    return false;
}

bool yk_source_note_removal(struct yk_source *source, struct yk_address from)
{
    source->is_two = source->is_suspect = false;
    return is_same(source->accepted_at, from);
}

/* True when `address` was the relay's. */
static bool relocate(struct yk_address *address, struct yk_address relay)
{
    bool is_relay =
        address->port == relay.network && memcmp(address->ip, relay.ip, sizeof relay.ip) == 0;

    if (is_relay) {
        address->network = relay.network;
    }
    return is_relay;
}

void yk_source_note_relay(struct yk_source *source, struct yk_address relay,
                          const uint8_t announced[4])
{
    relocate(&source->address, relay);
    relocate(&source->other, relay);
    if (relocate(&source->accepted_at, relay)) {
        set_host(source->accepted_host, announced);
    }
}

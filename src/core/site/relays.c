#include "core/site/relays.h"

#include <string.h>

#include "core/site/reach.h"

/* The network that the datagram comes from if its sender is a relay; 0: it cannot be one. */
static uint16_t claimed_network(struct yk_address from)
{
    return from.has_relay_port ? from.port : from.network;
}

/* Returns relays->count for an unknown sender. */
static size_t find(const struct yk_relays *relays, struct yk_address from)
{
    size_t at = 0;

    while (at < relays->count && (relays->list[at].network != claimed_network(from) ||
                                  memcmp(relays->list[at].ip, from.ip, sizeof from.ip) != 0)) {
        at++;
    }
    return at;
}

/* True for a frame that another host must have made. */
static bool is_forwarded(const struct yk_frame *frame, struct yk_address from)
{
    if (frame->type == YK_TYPE_ANN) {
        const uint8_t *announced = frame->as.ann.traits.address.ip;

        return announced[0] != 0 && memcmp(announced, from.ip, sizeof from.ip) != 0;
    }
    /* A relay sends its own event from the control port. */
    return frame->type == YK_TYPE_EVT && frame->as.evt.event == YK_EVENT_NETWORK;
}

bool yk_relays_note(struct yk_relays *relays, const struct yk_frame *frame, enum yk_drop drop,
                    struct yk_address from)
{
    size_t at;
    bool is_new;

    if (claimed_network(from) == YK_OWN_NETWORK) {
        return false;
    }
    at = find(relays, from);
    is_new = at == relays->count;
    if (is_new && from.network == YK_OWN_NETWORK && !from.has_relay_mark &&
        !is_forwarded(frame, from)) {
        return false;
    }
    if (at == YK_RELAYS_MAX) {
        if (drop != YK_DROP_NONE) { /* anybody can replay a frame from many ports */
            return false;
        }
        at--;
    } else {
        relays->count += is_new;
    }
    memmove(&relays->list[1], &relays->list[0], at * sizeof relays->list[0]);
    memcpy(relays->list[0].ip, from.ip, sizeof from.ip);
    relays->list[0].network = claimed_network(from);
    return is_new;
}

struct yk_address yk_relays_locate(const struct yk_relays *relays, struct yk_address from)
{
    if (from.has_relay_port && (from.has_relay_mark || find(relays, from) < relays->count)) {
        from.network = from.port;
    }
    return from;
}

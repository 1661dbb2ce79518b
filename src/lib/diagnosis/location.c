#include "diagnosis/location.h"

#include <stdio.h>
#include <string.h>

#include "core/site/clocks.h"
#include "core/wire/relay_port.h"

static const char *write_ip(char *out, const char *before, const uint8_t ip[4])
{
    snprintf(out, YK_LOCATION_MAX, "%s%u.%u.%u.%u", before, ip[0], ip[1], ip[2], ip[3]);
    return out;
}

const char *yk_sender_text(char out[YK_LOCATION_MAX], struct yk_address from)
{
    return write_ip(out, from.network != YK_OWN_NETWORK ? "a host behind the relay " : "", from.ip);
}

const char *yk_host_text(char out[YK_LOCATION_MAX], const struct yk_peer *peer)
{
    const uint8_t *ip = yk_peer_host(peer);

    return ip[0] != 0 ? write_ip(out, "", ip) : yk_sender_text(out, peer->source.address);
}

const char *yk_twin_text(char out[YK_LOCATION_MAX], const struct yk_peer *peer)
{
    const uint8_t *ip = yk_peer_twin_host(peer);

    return ip[0] != 0 ? write_ip(out, "", ip) : yk_sender_text(out, peer->source.other);
}

const char *yk_relay_text(char out[YK_LOCATION_MAX], const struct yk_peer *peer)
{
    out[0] = '\0';
    return yk_peer_place(peer).network != YK_OWN_NETWORK
               ? write_ip(out, "", peer->source.address.ip)
               : out;
}

const char *yk_subnet_text(char out[YK_LOCATION_MAX], struct yk_host_address address)
{
    bool is_known = address.ip[0] != 0;

    for (unsigned bit = address.prefix; bit < 32; bit++) {
        address.ip[bit / 8] &= (uint8_t)~(0x80u >> bit % 8);
    }
    out[0] = '\0';
    return is_known ? yk_host_address_format(out, address) : out;
}

bool yk_can_reach(const struct yk_peer *source, const struct yk_peer *screen)
{
    return source == NULL || screen == NULL ||
           yk_reaches(yk_peer_place(source), yk_peer_place(screen).network);
}

bool yk_has_relays(const struct yk_peers *peers)
{
    struct yk_network_count total = yk_census_total(&peers->census);

    return total.live + total.lost > 0;
}

bool yk_is_too_late_for_relays(const struct yk_peers *peers, const struct yk_peer *peer)
{
    struct yk_clocks ours;

    if (peer->presence != YK_PRESENCE_LIVE || !peer->has_clock ||
        yk_peer_place(peer).network != YK_OWN_NETWORK || !yk_has_relays(peers)) {
        return false;
    }
    yk_clocks_compare(&ours, peers, 0); /* this host's clock may be the wrong one */
    return peer->clock_ahead_ms + ours.ahead_ms < -(int64_t)(YK_RELAY_AGE_MAX / YK_MS);
}

const char *yk_reach_refusal(yk_formats formats)
{
    return formats == YK_FORMAT_CHANNEL
               ? "it is in another network, and a Just Add Power channel does not cross routers"
               : "it is in another network, and its stream has TTL 1; route multicast and set the "
                 "source's media.ttl, or carry the stream over SRT";
}

bool yk_same_host(const struct yk_peer *a, const struct yk_peer *b)
{
    return yk_peer_host(a)[0] != 0 && memcmp(yk_peer_host(a), yk_peer_host(b), 4) == 0 &&
           yk_peer_place(a).network == yk_peer_place(b).network;
}

#include "diagnosis/path_network.h"

#include <stdio.h>

#include "base/duration.h"
#include "diagnosis/decoding.h"
#include "diagnosis/label.h"
#include "diagnosis/location.h"

bool yk_walk_relayed(struct yk_walk *walk, const struct yk_peer *peer, const char *name)
{
    enum yk_fault fault = yk_verdict_of(walk->peers, peer).fault;
    char label[YK_LABEL_MAX], age[YK_DURATION_MAX], next[YK_CHECK_NEXT_MAX];

    if (!yk_is_cut_off(fault)) {
        return true;
    }
    snprintf(next, sizeof next, "on %s%s: yoke relay --check", YK_RELAY_TEXT(peer),
             fault == YK_FAULT_NETWORK_CUT_OFF ? ", then on the relay of that network" : "");
    return yk_walk_broken(walk, name, next, "%s was last seen %s ago at %s: %s",
                          yk_label(label, walk->peers, &peer->entry.id),
                          yk_duration(age, walk->facts->now - peer->last_ann), YK_HOST_TEXT(peer),
                          yk_fault_info(fault)->detail);
}

bool yk_walk_reach(struct yk_walk *walk)
{
    const struct yk_peer *source = walk->producer, *screen = walk->consumer;
    char next[YK_CHECK_NEXT_MAX];

    if (!yk_can_reach(source, screen)) {
        snprintf(next, sizeof next, "yoke pair %s SOURCE%s  # or see %s", screen->entry.id.text,
                 walk->facts->options, "docs/install/media-across-routers.md");
        return yk_walk_broken(walk, "network", next, "%s cannot reach this screen: %s",
                              source->entry.id.text, yk_reach_refusal(yk_formats_of(source)));
    }
    if (yk_peer_place(source).network == yk_peer_place(screen).network ||
        !source->stream.is_usable) {
        return true;
    }
    return yk_walk_unchecked(walk, "network", "",
                             "%s is in another network and sends with TTL %u; the routers must "
                             "forward its multicast group",
                             source->entry.id.text, yk_media_ttl(yk_peer_text(source).media));
}

/* remedy.h - a fault's remedy for one node. The fault table names units as yoke-agent@ID and
 * yoke-screen@ID; text for users must name the node's own. A node on a box, which has no shell, gets
 * a remedy of its own. */
#pragma once

#include "core/site/peers.h"

#define YK_REMEDY_MAX 320
#define YK_CLOCK_BOX_REMEDY "press \"Use this device's time\" under Settings > Site"
#define YK_NO_KEY_REMEDY "to add a key with \"yoke keygen\", see docs/install/site-key.md"

struct yk_remedy {
    char text[YK_REMEDY_MAX];
};

/* Chooses between the two remedies of the fault table. */
const char *yk_remedy_choose(enum yk_fault fault, bool is_on_box);
/* `general` is a remedy of the fault table. An appliance usually runs in the unit yoke-appliances,
 * but may have one of its own, so it gets both. */
struct yk_remedy yk_remedy_fill(const char *general, const char *id, bool is_appliance);
/* The remedy for a fault of this node itself, for a user with a shell. */
struct yk_remedy yk_peer_remedy(const struct yk_peer *peer, enum yk_fault fault);

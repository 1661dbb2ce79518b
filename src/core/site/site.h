/* site.h - what a program knows of its site from the frames it receives: checks each datagram
 * and keeps one record per node that announces itself. Agents, snooper and tools share it. No
 * I/O, no clock, no heap. */
#pragma once

#include "core/site/clocks.h"
#include "core/site/peers.h"
#include "core/site/receiver.h"
#include "core/site/relays.h"

/* Why frames with a certain origin are refused. Only for messages to people: the origin of a
 * refused frame may be forged. */
enum yk_refused_why {
    YK_REFUSED_KEY = 1, /* signed with a key that we do not have */
    YK_REFUSED_AHEAD,   /* its sequence number and its clock are over an hour ahead of our clock */
    /* only its sequence number is: it was reserved when the node's clock was ahead */
    YK_REFUSED_HIGH,
    /* its sequence number is below earlier ones: the node's state file is an old one */
    YK_REFUSED_LOW
};
#define YK_REFUSED_MAX 16 /* the most origins remembered */
#define YK_REFUSED_RECENT (10 * YK_SECOND)
struct yk_refused {
    struct yk_id origin; /* "none": this entry is free */
    struct yk_address from;
    enum yk_refused_why why;
    yk_time at;
};

struct yk_site {
    struct yk_receiver receiver;
    struct yk_peers peers;
    struct yk_relays relays;
    /* our own id: its frames are checked but not recorded; "none": all frames are recorded */
    struct yk_id self;
    yk_time replay_due;
    struct yk_refused refused[YK_REFUSED_MAX];
    struct yk_id sought; /* no other origin replaces its entry in `refused`; may be "none" */
};

/* The number of bytes that yk_site_init needs for `tracked` nodes. */
size_t yk_site_memory(uint32_t tracked);
/* `memory` must be zeroed and aligned for max_align_t. `memory` and `auth` must outlive the site.
 * `hash_seed` must be secret. */
void yk_site_init(struct yk_site *site, void *memory, uint32_t tracked, const struct yk_auth *auth,
                  struct yk_wall wall, uint64_t hash_seed);

/* Checks a datagram (docs/protocol.md#admission) and, if it is accepted, records it. Fills `frame`
 * as yk_receiver_admit does, and `change` with what changed. Afterwards, yk_relays_locate tells
 * the network of `from`. */
enum yk_drop yk_site_receive(struct yk_site *site, struct yk_slice bytes, struct yk_address from,
                             yk_time now, struct yk_frame *frame, struct yk_peer_change *change);
/* Remembers a refused sender, also one that an agent of this host has reported. */
void yk_site_note_refused(struct yk_site *site, struct yk_refused refused);
/* The last refused frame with this origin, if it was received within
 * YK_REFUSED_RECENT; otherwise NULL. */
const struct yk_refused *yk_site_refused(const struct yk_site *site, const struct yk_id *id,
                                         yk_time now);
/* The same for a node that is not heard; `why` is 0 if its frames are not refused. While more
 * origins are refused than are remembered, any entry of its host counts for it. `host` is the
 * address of a node without a record, or NULL. */
struct yk_refused yk_site_why_unheard(const struct yk_site *site, const struct yk_id *id,
                                      const uint8_t host[4], yk_time now);
/* Iterates over the recent ones with that reason: start with NULL; gives NULL after the last. */
const struct yk_refused *yk_site_next_refused(const struct yk_site *site, enum yk_refused_why why,
                                              const struct yk_refused *previous, yk_time now);
/* Records a frame that an agent of this host accepted at `now`. `key` is the fingerprint of the key
 * that signed it. Frames must be given in the order of their times. */
void yk_site_record(struct yk_site *site, const struct yk_frame *frame, struct yk_address from,
                    const char *key, yk_time now, struct yk_peer_change *change);
/* Removes records that are too old, at most `most` per table. yk_peers_expire
 * handles nodes that time out. */
void yk_site_forget(struct yk_site *site, yk_time now, unsigned most);
/* When yk_peers_expire or yk_site_forget is needed next. */
yk_time yk_site_deadline(const struct yk_site *site);

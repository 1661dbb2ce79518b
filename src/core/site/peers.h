/* peers.h - the known nodes of the site, and which of them are live (docs/protocol.md#peers). */
#pragma once

#include "core/site/census.h"
#include "core/site/peer.h"

struct yk_peers {
    struct yk_table table;
    uint32_t live_newest, live_oldest, live_count;
    yk_time paused_at, resumed_at; /* the listener's last pause; see yk_peers_resume */
    uint64_t evicted;              /* peers removed because the table was full */
    uint32_t buckets[YK_PEER_INDEXES][YK_PEER_BUCKETS + 1]; /* the first peer of each */
    struct yk_census census;
};

size_t yk_peers_memory(uint32_t tracked);
/* `memory` must be zeroed, aligned for max_align_t and outlive `peers`. */
void yk_peers_init(struct yk_peers *peers, void *memory, uint32_t tracked, uint64_t hash_seed);
/* Protects this peer from eviction when the table is full; "none" protects no peer. */
void yk_peers_pin(struct yk_peers *peers, const struct yk_id *id);

/* What a frame changed in the record of its sender. */
struct yk_peer_change {
    const struct yk_peer *peer; /* NULL: the sender is not known, as it has not announced itself */
    enum yk_state former;       /* the state that it announced before; YK_STATE_NONE: none */
    bool is_new;          /* announced for the first time, or again after its record was removed */
    bool has_returned;    /* announced again after it was lost or gone */
    bool has_left;        /* sent a bye */
    bool is_silenced;     /* the frame made `peer`, which is not its sender, silenced (peer.h) */
    bool has_two_senders; /* this frame proved that two senders use the id */
};
/* Records an announcement. If the table is full, the peer whose last
 * announcement is oldest is removed. */
void yk_peers_announce(struct yk_peers *peers, const struct yk_id *origin, const struct yk_ann *ann,
                       const char *key, yk_time now, struct yk_peer_change *change);
/* Records the address that a correctly signed frame came from, whether it was accepted or not. An
 * announcement must be recorded first. True when the frame proves that two senders use the id. */
bool yk_peers_note_source(struct yk_peers *peers, const struct yk_frame *frame, enum yk_drop drop,
                          struct yk_address from, yk_time now);
/* Moves the peers that were heard from this address, before it proved to be a relay's, to its
 * network. */
void yk_peers_note_relay(struct yk_peers *peers, struct yk_address relay);
/* Records that an agent reported two senders for the id of a known peer. */
void yk_peers_note_two(struct yk_peers *peers, const struct yk_id *id, const uint8_t here[4],
                       const uint8_t there[4], yk_time now);
/* Records how far the peer's clock is ahead of ours, from its last announcement (clocks.h). */
void yk_peers_note_clock(struct yk_peers *peers, const struct yk_peer *peer, int64_t ahead_ms);
/* Records the state that an event of a known peer reported. */
void yk_peers_note_event(struct yk_peers *peers, const struct yk_peer *peer, enum yk_state state);
/* Records the values of a `set` event for a known peer. */
void yk_peers_note_set(struct yk_peers *peers, const struct yk_id *id,
                       const struct yk_settings *values);
/* Handles a `cannot-save` event, unless the node is live. `ann` describes a node that is not known.
 * Returns the peer if it was not silenced before; otherwise NULL. */
const struct yk_peer *yk_peers_silence(struct yk_peers *peers, const struct yk_id *id,
                                       const struct yk_ann *ann, const char *key,
                                       struct yk_address from, yk_time now);
/* Handles a `removed` event: forgets the peer if it is offline and was last heard from `from`. The
 * protected one stays. */
void yk_peers_note_removal(struct yk_peers *peers, const struct yk_id *id, struct yk_address from);
/* Removes the peer, unless it is live or protected. */
void yk_peers_drop(struct yk_peers *peers, const struct yk_id *id);
/* Handles a bye. Gives the peer, or NULL when it was not known or not live. */
const struct yk_peer *yk_peers_bye(struct yk_peers *peers, const struct yk_id *origin);
/* Gives a peer whose announcement was just learned from an agent the presence that it has there. */
void yk_peers_note_presence(struct yk_peers *peers, const struct yk_id *id,
                            enum yk_presence presence, yk_time now);
/* Marks the next live peer that has timed out as lost, and gives it; NULL when there is none. */
const struct yk_peer *yk_peers_expire(struct yk_peers *peers, yk_time now);
/* Marks all peers that have timed out as lost. */
void yk_peers_expire_all(struct yk_peers *peers, yk_time now);
/* A listener that misses a deadline by this much was paused: stopped, swapped out or starved. */
#define YK_PAUSE_MIN (500 * YK_MS)
/* The longest interval between two announcements, and time to read the waiting datagrams. */
#define YK_PAUSE_GRACE (3 * YK_SECOND)
/* Tells the table that the listener runs `now` for a deadline at `due`. If that shows a pause, the
 * peers that were live at `due` do not time out for YK_PAUSE_GRACE: it could not hear them. */
void yk_peers_resume(struct yk_peers *peers, yk_time due, yk_time now);
/* Removes at most `most` peers that have not announced for YK_PEER_FORGET.
 * The protected one stays. */
void yk_peers_forget(struct yk_peers *peers, yk_time now, unsigned most);
/* When yk_peers_expire or yk_peers_forget is needed next. */
yk_time yk_peers_deadline(const struct yk_peers *peers);

/* Finds a peer, live or not; NULL when it is not known. */
const struct yk_peer *yk_peers_find(const struct yk_peers *peers, const struct yk_id *id);
bool yk_peers_is_live(const struct yk_peers *peers, const struct yk_id *id);
/* Iterates over the peers with this yk_peer_host, in all networks: first the live ones, then the
 * others. Start with `peer` NULL. */
const struct yk_peer *yk_peers_next_at(const struct yk_peers *peers, const uint8_t ip[4],
                                       const struct yk_peer *peer);
/* Iterates over the live consumers that are paired with this producer, ordered by their
 * `viewing`. Start with `peer` NULL. */
const struct yk_peer *yk_peers_next_paired(const struct yk_peers *peers,
                                           const struct yk_id *producer,
                                           const struct yk_peer *peer);
/* True if a live screen shows this producer as its fallback. */
bool yk_peers_show_as_fallback(const struct yk_peers *peers, const struct yk_id *producer);
/* For an observer that keeps a history: the source was found to send nothing, and no screen has
 * received its stream since. */
void yk_peers_remember_silence(struct yk_peers *peers, const struct yk_id *source, bool was_silent);
/* Iterates over the other live peers with this source's network, group, port and sender, such as
 * the programs of a multiplex. Start with `peer` NULL. */
const struct yk_peer *yk_peers_next_sibling(const struct yk_peers *peers,
                                            const struct yk_peer *source,
                                            const struct yk_peer *peer);
/* Finds a live producer that announces the same group and port as this media (canonical JSON),
 * other than `except`, which may be NULL. Media without an address are compared byte by byte. Gives
 * NULL when there is none, or when `media` is empty. The media are sent in the network of `except`,
 * or else in ours; a producer in another one counts only if either stream is routed. */
const struct yk_peer *yk_peers_with_media(const struct yk_peers *peers, struct yk_slice media,
                                          const struct yk_peer *except);
/* Iterates over all peers, from the oldest last announcement to the newest: start with NULL;
 * gives NULL after the last. */
const struct yk_peer *yk_peers_next(const struct yk_peers *peers, const struct yk_peer *peer);
/* Iterates over the live peers in the same way, but from the newest last
 * announcement to the oldest. */
const struct yk_peer *yk_peers_next_live(const struct yk_peers *peers, const struct yk_peer *peer);

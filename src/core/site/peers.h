/* peers.h - the known nodes of the site, and which of them are live (docs/protocol.md#peers). */
#pragma once

#include "core/site/census.h"
#include "core/site/lru_table.h"
#include "core/site/source.h"
#include "core/wire/auth.h"
#include "core/wire/frame.h"
#include "core/wire/stream_address.h"

/* Hash indexes, so that a verdict on every node does not compare every pair of nodes. */
enum yk_peer_index { YK_BY_MEDIA, YK_BY_HOST, YK_PEER_INDEXES };
#define YK_PEER_BUCKETS 251
struct yk_peer_link {
    uint32_t bucket; /* counted from 1; 0: not in this index */
    uint32_t previous, next;
};

enum yk_presence {
    YK_PRESENCE_LIVE = 1, /* announced within YK_PEER_TIMEOUT */
    YK_PRESENCE_LOST,     /* timed out */
    YK_PRESENCE_GONE      /* sent a bye */
};

/* A struct yk_settings without the text of the name, which the peer has already. */
struct yk_peer_settings {
    uint64_t stamps[YK_SETTING_END];
    struct yk_version_tag tile_version;
    struct yk_tile tile;
    struct yk_bezel bezel;
    enum yk_power power;
    uint16_t rotate;
    uint8_t volume;
    bool mute;
    yk_setting_set has_value;
    struct yk_id fallback;
};

/* Every announcement has at least this many bytes beside its name, err, evidence and media. */
#define YK_ANN_OVERHEAD_MIN 96

struct yk_peer {
    struct yk_entry entry; /* entry.id is the peer's id */
    /* neighbours in the list of live peers; only peers.c uses them */
    uint32_t live_newer, live_older;
    enum yk_presence presence;
    bool has_clock; /* `clock_ahead_ms` is set */
    bool has_err, has_evidence, has_media, has_faults;
    bool is_confined;       /* see struct yk_place; kept while it announces no media */
    bool is_counted;        /* in yk_peers.census */
    bool is_asked_on;       /* a newer power=on was heard since its last announcement */
    yk_faults faults;       /* as announced; read them with yk_faults_of (diagnosis/verdict.h) */
    int64_t clock_ahead_ms; /* timestamp of its last announcement minus our clock */
    yk_time last_ann;
    struct yk_source source;       /* where its frames come from */
    char key[YK_FINGERPRINT_SIZE]; /* fingerprint of its signing key; "" in open mode */
    enum yk_role role;
    enum yk_kind kind;
    enum yk_state state;
    /* the state that its last event reported, if that came after the last announcement */
    enum yk_state event_state;
    yk_time state_since;   /* when it first announced this state for this pairing */
    yk_time showing_since; /* when traits.showing last changed; 0: never */
    struct yk_traits traits;
    struct yk_peer_settings settings; /* saved by the peer, as announced */
    struct yk_pairing pairing;        /* only for consumers */
    struct yk_stream_address stream;  /* from its media */
    struct yk_peer_link links[YK_PEER_INDEXES];
    uint16_t media_size, name_size, err_size, evidence_size; /* parts of `text`, in this order */
    uint8_t text[YK_FRAME_MAX - YK_ANN_OVERHEAD_MIN];
};

/* The texts of a peer. Valid until its next announcement. */
struct yk_peer_text {
    struct yk_slice name, err, evidence, media;
};
struct yk_peer_text yk_peer_text(const struct yk_peer *peer);
struct yk_place yk_peer_place(const struct yk_peer *peer);
/* The four bytes of the peer's own address, never its relay's; zero: not known. */
const uint8_t *yk_peer_host(const struct yk_peer *peer);
/* The same for the second node with its ID, if `source.is_two`. */
const uint8_t *yk_peer_twin_host(const struct yk_peer *peer);
/* The peer's settings, with its name. */
struct yk_settings yk_peer_settings(const struct yk_peer *peer);
/* The tile that belongs to the peer's announced pairing; zeroed if it shows the whole picture. */
struct yk_tile yk_peer_tile(const struct yk_peer *peer);
void yk_peer_set_settings(struct yk_peer *peer, const struct yk_settings *settings);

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
    bool is_new;        /* announced for the first time, or again after its record was removed */
    bool has_returned;  /* announced again after it was lost or gone */
    bool has_left;      /* sent a bye */
    bool has_new_media; /* the media differs from the last announcement's, or became or was null */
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
/* Handles a bye. Gives the peer, or NULL when it was not known or not live. */
const struct yk_peer *yk_peers_bye(struct yk_peers *peers, const struct yk_id *origin);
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
/* Iterates over the peers with this yk_peer_host, live or not, in all networks. Start with `peer`
 * NULL. */
const struct yk_peer *yk_peers_next_at(const struct yk_peers *peers, const uint8_t ip[4],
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

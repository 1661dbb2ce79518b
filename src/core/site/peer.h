/* peer.h - the record of one known node. peers.h has the table of all. */
#pragma once

#include "core/site/lru_table.h"
#include "core/site/reach.h"
#include "core/site/source.h"
#include "core/wire/auth.h"
#include "core/wire/frame.h"
#include "core/wire/stream_address.h"

/* Hash indexes, so that a verdict on every node does not compare every pair of nodes. */
enum yk_peer_index { YK_BY_MEDIA, YK_BY_HOST, YK_BY_SOURCE, YK_BY_FALLBACK, YK_PEER_INDEXES };
#define YK_PEER_BUCKETS 251
struct yk_peer_link {
    uint32_t bucket; /* counted from 1; 0: not in this index */
    uint32_t previous, next;
};

enum yk_presence : uint8_t {
    YK_PRESENCE_LIVE = 1, /* announced within YK_PEER_TIMEOUT */
    YK_PRESENCE_LOST,     /* timed out */
    YK_PRESENCE_GONE      /* sent a bye */
};

/* What a screen announces about its source's stream, in the order of yk_peers_next_paired. */
enum yk_viewing : uint8_t {
    YK_VIEWING_ACTIVE, /* and without loss */
    YK_VIEWING_LOSSY,
    YK_VIEWING_OTHER,
    YK_VIEWING_NOTHING /* it `lacks_stream` */
};

/* Every announcement has at least this many bytes beside its texts and media. */
#define YK_ANN_OVERHEAD_MIN 144

/* The last announcement of a peer's ID by another host. That may be the original, whose frames are
 * dropped because a copy has higher numbers. */
struct yk_twin {
    yk_time at;
    uint64_t media; /* their yk_slice_hash; 0: there is no twin */
    struct yk_host_address address;
};

struct yk_peer {
    struct yk_entry entry; /* entry.id is the peer's id */
    /* neighbours in the list of live peers; only peers.c uses them */
    uint32_t live_newer, live_older;
    enum yk_presence presence;
    enum yk_viewing viewing;
    char key[YK_FINGERPRINT_SIZE]; /* fingerprint of its signing key; "" in open mode */
    bool has_clock;                /* `clock_ahead_ms` is set */
    bool has_err, has_evidence, has_media;
    bool is_confined;  /* see struct yk_place; kept while it announces no media */
    bool is_counted;   /* in yk_peers.census */
    bool is_asked_on;  /* a newer power=on was heard since its last announcement */
    bool lacks_stream; /* it reports no-stream, and not because it has only just joined the group */
    bool was_silent;   /* see yk_peers_remember_silence */
    yk_faults faults;  /* as announced; read them with yk_faults_of (diagnosis/verdict.h) */
    int64_t clock_ahead_ms; /* timestamp of its last announcement minus our clock */
    yk_time last_ann;
    struct yk_twin twin;
    struct yk_source source; /* where its frames come from */
    enum yk_role role;
    enum yk_kind kind;
    enum yk_state state;
    /* the state that its last event reported, if that came after the last announcement */
    enum yk_state event_state;
    yk_time state_since;   /* when it first announced this state for this pairing */
    yk_time showing_since; /* when traits.showing last changed; 0: never */
    yk_time stream_due;    /* from then on, no-stream sets `lacks_stream` */
    struct yk_traits traits;
    struct yk_setting_values settings; /* saved by the peer, as announced */
    int64_t message_end;
    struct yk_pairing pairing;       /* only for consumers */
    struct yk_stream_address stream; /* from its media */
    struct yk_peer_link links[YK_PEER_INDEXES];
    enum yk_message_style message_style;
    /* parts of `text`, in this order */
    uint16_t media_size, name_size, alias_size, err_size, evidence_size, message_size;
    uint8_t text[YK_FRAME_MAX - YK_ANN_OVERHEAD_MIN];
};

/* The texts of a peer. Valid until its next announcement. */
struct yk_peer_text {
    struct yk_slice name, alias, err, evidence, media;
};
struct yk_peer_text yk_peer_text(const struct yk_peer *peer);
/* Copies the texts. Those of one frame always fit; those of an agent's status may be truncated. A
 * message from an earlier frame is forgotten if they leave no room for it. */
void yk_peer_set_text(struct yk_peer *peer, struct yk_peer_text text);
struct yk_place yk_peer_place(const struct yk_peer *peer);
/* True when the peer is offline, and was last known to be unable to save its state. */
bool yk_peer_is_silenced(const struct yk_peer *peer);
/* The four bytes of the peer's own address, never its relay's; zero: not known. */
const uint8_t *yk_peer_host(const struct yk_peer *peer);
/* The same for the second node with its ID, if `source.is_two` or it has a `twin`. */
const uint8_t *yk_peer_twin_host(const struct yk_peer *peer);
/* True if this announcement of the peer's ID states another host than the last accepted one did. */
bool yk_peer_is_other_host(const struct yk_peer *peer, const struct yk_ann *ann);
/* True if the peer's twin has announced these media within `period`. */
bool yk_peer_twin_offers(const struct yk_peer *peer, struct yk_slice media, yk_time period,
                         yk_time now);
/* The peer's settings, with its name. */
struct yk_settings yk_peer_settings(const struct yk_peer *peer);
/* The tile that belongs to the peer's announced pairing; zeroed if it shows the whole picture. */
struct yk_tile yk_peer_tile(const struct yk_peer *peer);
void yk_peer_set_settings(struct yk_peer *peer, const struct yk_settings *settings);

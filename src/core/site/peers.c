#include "core/site/peers.h"

#include <assert.h>
#include <string.h>

#include "core/wire/body_hash.h"

#define JOIN_TIME YK_SECOND /* a screen gets the first datagram of a working stream within this */

size_t yk_peers_memory(uint32_t tracked)
{
    return yk_table_memory(tracked, sizeof(struct yk_peer));
}

void yk_peers_init(struct yk_peers *peers, void *memory, uint32_t tracked, uint64_t hash_seed)
{
    memset(peers, 0, sizeof *peers);
    yk_table_init(&peers->table, memory, tracked, sizeof(struct yk_peer), hash_seed);
}

void yk_peers_pin(struct yk_peers *peers, const struct yk_id *id)
{
    yk_table_pin(&peers->table, id);
}

static void store_settings(struct yk_peer *peer, const struct yk_ann *ann)
{
    if (ann->is_partial) {
        struct yk_settings settings = yk_peer_settings(peer);

        yk_settings_copy(&settings, &ann->settings, yk_ann_stated_settings(ann));
        yk_peer_set_settings(peer, &settings);
    } else {
        yk_peer_set_settings(peer, &ann->settings);
    }
}

/* Copies the texts of an announcement. True when the media changed. */
static bool store_text(struct yk_peer *peer, const struct yk_ann *ann)
{
    struct yk_slice media = ann->media;
    bool media_changed;

    /* The canonical form of some numbers is longer than what was received, so media can grow beyond
     * the size of a frame. No correct sender produces such numbers; the media counts as null. */
    if (ann->name.size + media.size > sizeof peer->text) {
        media.size = 0;
    }
    media_changed = !yk_slice_equal(media, yk_peer_text(peer).media);
    if (media_changed) {
        yk_stream_address_read(&peer->stream, media, NULL);
        peer->is_confined =
            media.size > 0 ? yk_media_is_confined(&peer->stream, media) : peer->is_confined;
    }
    peer->has_err = ann->has_err;
    peer->has_evidence = ann->has_evidence;
    peer->has_media = media.size > 0;
    yk_peer_set_text(peer, (struct yk_peer_text){.name = ann->name,
                                                 .alias = ann->alias,
                                                 .err = ann->err,
                                                 .evidence = ann->evidence,
                                                 .media = media});
    return media_changed;
}

/* The live peers are a list in the order of their last announcement, so the
 * oldest times out first. */
static struct yk_peer *peer_at(const struct yk_peers *peers, uint32_t number)
{
    return number == 0 ? NULL : (struct yk_peer *)(void *)peers->table.records + (number - 1);
}

static uint32_t number_of(const struct yk_peers *peers, const struct yk_peer *peer)
{
    return (uint32_t)(peer - (const struct yk_peer *)(void *)peers->table.records) + 1;
}

static void live_remove(struct yk_peers *peers, struct yk_peer *peer)
{
    struct yk_peer *newer = peer_at(peers, peer->live_newer);
    struct yk_peer *older = peer_at(peers, peer->live_older);

    *(newer != NULL ? &newer->live_older : &peers->live_newest) = peer->live_older;
    *(older != NULL ? &older->live_newer : &peers->live_oldest) = peer->live_newer;
    peer->live_newer = peer->live_older = 0;
    peers->live_count--;
}

static void live_add(struct yk_peers *peers, struct yk_peer *peer)
{
    struct yk_peer *newest = peer_at(peers, peers->live_newest);
    uint32_t number = number_of(peers, peer);

    peer->live_older = peers->live_newest;
    *(newest != NULL ? &newest->live_newer : &peers->live_oldest) = number;
    peers->live_newest = number;
    peers->live_count++;
}

static struct yk_network_count count_of(const struct yk_peer *peer)
{
    return (struct yk_network_count){.network = peer->source.address.network,
                                     .live = peer->presence == YK_PRESENCE_LIVE,
                                     .lost = peer->presence == YK_PRESENCE_LOST};
}

/* Call after a peer's presence or network may have changed. */
static void recount(struct yk_peers *peers, struct yk_peer *peer, struct yk_network_count before)
{
    struct yk_network_count now = count_of(peer);

    if (now.network != before.network || now.live != before.live || now.lost != before.lost) {
        if (peer->is_counted) {
            yk_census_remove(&peers->census, before);
        }
        peer->is_counted = now.network != YK_OWN_NETWORK && now.live + now.lost > 0 &&
                           yk_census_add(&peers->census, now);
    }
    if (peer->is_counted) {
        yk_census_receive(&peers->census, now.network, peer->last_ann);
    }
}

static uint32_t bucket_of(uint32_t hash, const uint8_t *bytes, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        hash = hash * 257 + bytes[i];
    }
    return hash % YK_PEER_BUCKETS + 1;
}

static uint32_t media_bucket(const struct yk_stream_address *address, struct yk_slice media)
{
    if (address->is_usable) {
        return bucket_of(address->port, address->group, sizeof address->group);
    }
    return media.size > 0 ? bucket_of(0, media.data, media.size) : 0;
}

/* Moves the peer to this bucket; 0 removes it from the index. */
static void reindex(struct yk_peers *peers, struct yk_peer *peer, enum yk_peer_index index,
                    uint32_t bucket)
{
    struct yk_peer_link *link = &peer->links[index];
    struct yk_peer *previous = peer_at(peers, link->previous), *next = peer_at(peers, link->next);
    uint32_t *first = peers->buckets[index];

    if (link->bucket == bucket) {
        return;
    }
    *(previous != NULL ? &previous->links[index].next : &first[link->bucket]) = link->next;
    if (next != NULL) {
        next->links[index].previous = link->previous;
    }
    *link = (struct yk_peer_link){.bucket = bucket, .next = first[bucket]};
    if (bucket != 0) {
        first[bucket] = number_of(peers, peer);
    }
    next = peer_at(peers, link->next);
    if (next != NULL) {
        next->links[index].previous = first[bucket];
    }
}

static const struct yk_peer *next_in_bucket(const struct yk_peers *peers, enum yk_peer_index index,
                                            uint32_t bucket, const struct yk_peer *peer)
{
    return peer_at(peers, peer == NULL ? peers->buckets[index][bucket] : peer->links[index].next);
}

/* A host's live peers have a bucket of their own, so that "is any live?" needs no scan of a rack. */
static uint32_t host_bucket(const uint8_t ip[4], bool is_live)
{
    return (bucket_of(0, ip, 4) + is_live) % YK_PEER_BUCKETS + 1;
}

static void reindex_host(struct yk_peers *peers, struct yk_peer *peer)
{
    reindex(peers, peer, YK_BY_HOST,
            host_bucket(yk_peer_host(peer), peer->presence == YK_PRESENCE_LIVE));
}

/* Each kind of viewing has a bucket of its own, so that "does any screen play it?" needs no scan. */
static uint32_t source_bucket(const struct yk_id *source, enum yk_viewing viewing)
{
    return source->size > 0
               ? (bucket_of(0, (const uint8_t *)source->text, source->size) + viewing) %
                         YK_PEER_BUCKETS +
                     1
               : 0;
}

static void set_presence(struct yk_peers *peers, struct yk_peer *peer, enum yk_presence presence)
{
    struct yk_network_count before = count_of(peer);

    if (peer->presence == YK_PRESENCE_LIVE) {
        live_remove(peers, peer);
    }
    peer->presence = presence;
    if (presence == YK_PRESENCE_LIVE) {
        live_add(peers, peer);
    } else {
        reindex(peers, peer, YK_BY_SOURCE, 0);
        reindex(peers, peer, YK_BY_FALLBACK, 0);
    }
    recount(peers, peer, before);
    reindex_host(peers, peer);
}

static void forget(struct yk_peers *peers, struct yk_peer *peer)
{
    set_presence(peers, peer, YK_PRESENCE_GONE);
    reindex(peers, peer, YK_BY_MEDIA, 0);
    reindex(peers, peer, YK_BY_HOST, 0);
    yk_table_remove(&peers->table, peer);
}

static struct yk_peer *find_or_add(struct yk_peers *peers, const struct yk_id *origin, bool *is_new)
{
    struct yk_peer *peer = yk_table_find(&peers->table, origin);

    *is_new = peer == NULL;
    if (peer == NULL) {
        if (peers->table.count == peers->table.capacity) {
            struct yk_peer *least = yk_table_eviction_candidate(&peers->table);

            /* The table is larger than the one record that is protected. */
            assert(least != NULL);
            forget(peers, least);
            peers->evicted++;
        }
        peer = yk_table_add(&peers->table, origin);
    }
    return peer;
}

/* Call this while `peer` still has the previous announcement. */
static void note_reception(struct yk_peers *peers, struct yk_peer *peer, const struct yk_ann *ann,
                           const struct yk_peer_change *change)
{
    bool is_same_route = !change->has_returned &&
                         yk_version_compare(&ann->pairing.version, &peer->pairing.version) == 0;
    bool had_joined =
        peer->state == YK_STATE_ACTIVE || yk_faults_has(peer->faults, YK_FAULT_NO_STREAM);

    if (!change->is_new && !(is_same_route && had_joined)) {
        peer->stream_due = peer->last_ann + JOIN_TIME;
    }
    peer->lacks_stream =
        yk_faults_has(ann->faults, YK_FAULT_NO_STREAM) && peer->last_ann >= peer->stream_due;
    if (peer->lacks_stream) {
        peer->viewing = YK_VIEWING_NOTHING;
    } else if (yk_faults_has(ann->faults, YK_FAULT_PACKET_LOSS)) {
        peer->viewing = YK_VIEWING_LOSSY;
    } else {
        peer->viewing = ann->state == YK_STATE_ACTIVE ? YK_VIEWING_ACTIVE : YK_VIEWING_OTHER;
    }
    reindex(peers, peer, YK_BY_SOURCE, source_bucket(&ann->pairing.producer, peer->viewing));
    reindex(peers, peer, YK_BY_FALLBACK, source_bucket(&ann->traits.showing, YK_VIEWING_ACTIVE));
}

void yk_peers_announce(struct yk_peers *peers, const struct yk_id *origin, const struct yk_ann *ann,
                       const char *key, yk_time now, struct yk_peer_change *change)
{
    struct yk_peer *peer = find_or_add(peers, origin, &change->is_new);

    change->peer = peer;
    change->former = peer->state;
    change->has_returned = !change->is_new && peer->presence != YK_PRESENCE_LIVE;
    if (peer->presence != YK_PRESENCE_GONE && yk_peer_is_other_host(peer, ann)) {
        peer->twin = (struct yk_twin){peer->last_ann, yk_slice_hash(yk_peer_text(peer).media),
                                      peer->traits.address};
    }
    set_presence(peers, peer, YK_PRESENCE_LIVE);
    yk_table_touch(&peers->table, peer);
    peer->last_ann = now;
    peer->is_asked_on = false;
    note_reception(peers, peer, ann, change);
    if (change->is_new || change->has_returned || ann->state != peer->state ||
        yk_version_compare(&ann->pairing.version, &peer->pairing.version) != 0) {
        peer->state_since = now;
    }
    memcpy(peer->key, key, sizeof peer->key);
    peer->role = ann->role;
    peer->kind = ann->kind;
    peer->state = ann->state;
    peer->faults = ann->faults;
    peer->pairing = ann->pairing;
    if (!yk_id_equal(&peer->traits.showing, &ann->traits.showing)) {
        peer->showing_since = now;
    }
    peer->traits = ann->traits;
    if (store_text(peer, ann)) {
        reindex(peers, peer, YK_BY_MEDIA, media_bucket(&peer->stream, yk_peer_text(peer).media));
    }
    store_settings(peer, ann); /* its message takes the room that the texts leave */
}

bool yk_peers_note_source(struct yk_peers *peers, const struct yk_frame *frame, enum yk_drop drop,
                          struct yk_address from, yk_time now)
{
    struct yk_peer *peer = yk_table_find(&peers->table, &frame->origin);
    struct yk_network_count before;
    bool has_two_senders;

    if (peer == NULL) {
        return false;
    }
    if (drop == YK_DROP_STALE && frame->type == YK_TYPE_ANN &&
        yk_peer_is_other_host(peer, &frame->as.ann)) {
        peer->twin =
            (struct yk_twin){now, yk_slice_hash(frame->as.ann.media), frame->as.ann.traits.address};
    }
    before = count_of(peer);
    has_two_senders = yk_source_note(&peer->source, frame, drop, from, now);
    recount(peers, peer, before);
    reindex_host(peers, peer);
    return has_two_senders;
}

void yk_peers_note_relay(struct yk_peers *peers, struct yk_address relay)
{
    for (struct yk_peer *peer = yk_table_oldest(&peers->table); peer != NULL;
         peer = yk_table_next(&peers->table, peer)) {
        struct yk_network_count before = count_of(peer);

        yk_source_note_relay(&peer->source, relay, peer->traits.address.ip);
        recount(peers, peer, before);
        reindex_host(peers, peer);
    }
}

void yk_peers_note_two(struct yk_peers *peers, const struct yk_id *id, const uint8_t here[4],
                       const uint8_t there[4], yk_time now)
{
    struct yk_peer *peer = yk_table_find(&peers->table, id);

    if (peer != NULL) {
        peer->source = (struct yk_source){
            .address = peer->source.address, .received = now, .proved = now, .is_two = true};
        memcpy(peer->source.address.ip, here, sizeof peer->source.address.ip);
        memcpy(peer->source.other.ip, there, sizeof peer->source.other.ip);
        memcpy(peer->source.hosts[0], yk_peer_host(peer), sizeof peer->source.hosts[0]);
        memcpy(peer->source.hosts[1], there, sizeof peer->source.hosts[1]);
        reindex_host(peers, peer);
    }
}

/* The writable record behind a const pointer that this table gave out. */
static struct yk_peer *own_record(struct yk_peers *peers, const struct yk_peer *peer)
{
    return (struct yk_peer *)(void *)peers->table.records + (number_of(peers, peer) - 1);
}

void yk_peers_note_clock(struct yk_peers *peers, const struct yk_peer *peer, int64_t ahead_ms)
{
    struct yk_peer *own = own_record(peers, peer);

    own->has_clock = true;
    own->clock_ahead_ms = ahead_ms;
}

void yk_peers_note_set(struct yk_peers *peers, const struct yk_id *id,
                       const struct yk_settings *values)
{
    struct yk_peer *peer = yk_table_find(&peers->table, id);

    if (peer != NULL &&
        values->stamps[YK_SETTING_POWER] > peer->settings.stamps[YK_SETTING_POWER]) {
        peer->is_asked_on = values->power == YK_POWER_ON;
    }
}

void yk_peers_note_event(struct yk_peers *peers, const struct yk_peer *peer, enum yk_state state)
{
    own_record(peers, peer)->event_state = state;
}

const struct yk_peer *yk_peers_silence(struct yk_peers *peers, const struct yk_id *id,
                                       const struct yk_ann *ann, const char *key,
                                       struct yk_address from, yk_time now)
{
    struct yk_peer *peer = yk_table_find(&peers->table, id);

    if (peer == NULL) {
        const struct yk_frame frame = {.type = YK_TYPE_ANN, .origin = *id, .as.ann = *ann};
        struct yk_peer_change change;

        /* It is recorded as having just timed out. */
        yk_peers_announce(peers, id, ann, key, now > YK_PEER_TIMEOUT ? now - YK_PEER_TIMEOUT : 0,
                          &change);
        yk_peers_note_source(peers, &frame, YK_DROP_NONE, from, now);
        peer = own_record(peers, change.peer);
    } else if (peer->presence == YK_PRESENCE_LIVE || yk_peer_is_silenced(peer)) {
        return NULL;
    }
    yk_faults_add(&peer->faults, YK_FAULT_STATE_NOT_SAVED);
    set_presence(peers, peer, YK_PRESENCE_LOST);
    return peer;
}

void yk_peers_drop(struct yk_peers *peers, const struct yk_id *id)
{
    struct yk_peer *peer = yk_table_find(&peers->table, id);

    if (peer != NULL && peer->presence != YK_PRESENCE_LIVE &&
        !yk_id_equal(id, &peers->table.kept)) {
        forget(peers, peer);
    }
}

void yk_peers_note_removal(struct yk_peers *peers, const struct yk_id *id, struct yk_address from)
{
    struct yk_peer *peer = yk_table_find(&peers->table, id);

    if (peer != NULL && yk_source_note_removal(&peer->source, from)) {
        yk_peers_drop(peers, id);
    }
}

const struct yk_peer *yk_peers_bye(struct yk_peers *peers, const struct yk_id *origin)
{
    struct yk_peer *peer = yk_table_find(&peers->table, origin);

    if (peer == NULL || peer->presence != YK_PRESENCE_LIVE) {
        return NULL;
    }
    set_presence(peers, peer, YK_PRESENCE_GONE);
    return peer;
}

void yk_peers_resume(struct yk_peers *peers, yk_time due, yk_time now)
{
    /* An earlier deadline was missed in the pause that is known already. */
    if (due > peers->resumed_at && now > due && now - due >= YK_PAUSE_MIN) {
        peers->paused_at = due;
        peers->resumed_at = now;
    }
}

/* A peer gets one grace period per announcement, so frequent pauses cannot hide its loss. */
static yk_time timeout_of(const struct yk_peers *peers, const struct yk_peer *peer)
{
    yk_time timeout = peer->last_ann + YK_PEER_TIMEOUT, grace = peers->resumed_at + YK_PAUSE_GRACE;

    return timeout >= peers->paused_at && timeout < grace ? grace : timeout;
}

static void lose(struct yk_peers *peers, struct yk_peer *peer, yk_time now)
{
    if (peer->is_counted && now >= timeout_of(peers, peer)) {
        peers->census.lost_at = timeout_of(peers, peer);
    }
    set_presence(peers, peer, YK_PRESENCE_LOST);
}

void yk_peers_note_presence(struct yk_peers *peers, const struct yk_id *id,
                            enum yk_presence presence, yk_time now)
{
    struct yk_peer *peer = yk_table_find(&peers->table, id);

    if (presence == YK_PRESENCE_LOST) {
        lose(peers, peer, now);
    } else if (presence == YK_PRESENCE_GONE) {
        set_presence(peers, peer, presence);
    }
}

const struct yk_peer *yk_peers_expire(struct yk_peers *peers, yk_time now)
{
    struct yk_peer *peer = peer_at(peers, peers->live_oldest);

    if (peer == NULL || now < timeout_of(peers, peer)) {
        return NULL;
    }
    lose(peers, peer, now);
    return peer;
}

void yk_peers_expire_all(struct yk_peers *peers, yk_time now)
{
    while (yk_peers_expire(peers, now) != NULL) {}
}

void yk_peers_forget(struct yk_peers *peers, yk_time now, unsigned most)
{
    struct yk_peer *peer = yk_table_eviction_candidate(&peers->table);

    for (; most > 0 && peer != NULL && now >= peer->last_ann + YK_PEER_FORGET; most--) {
        forget(peers, peer);
        peer = yk_table_eviction_candidate(&peers->table);
    }
}

yk_time yk_peers_deadline(const struct yk_peers *peers)
{
    const struct yk_peer *silent = peer_at(peers, peers->live_oldest);
    const struct yk_peer *oldest = yk_table_eviction_candidate(&peers->table);
    yk_time expire = silent != NULL ? timeout_of(peers, silent) : YK_TIME_NEVER;
    yk_time gone = oldest != NULL ? oldest->last_ann + YK_PEER_FORGET : YK_TIME_NEVER;

    return expire < gone ? expire : gone;
}

const struct yk_peer *yk_peers_find(const struct yk_peers *peers, const struct yk_id *id)
{
    return id->size > 0 ? yk_table_find(&peers->table, id) : NULL;
}

bool yk_peers_is_live(const struct yk_peers *peers, const struct yk_id *id)
{
    const struct yk_peer *peer = yk_peers_find(peers, id);

    return peer != NULL && peer->presence == YK_PRESENCE_LIVE;
}

const struct yk_peer *yk_peers_next_live(const struct yk_peers *peers, const struct yk_peer *peer)
{
    return peer_at(peers, peer == NULL ? peers->live_newest : peer->live_older);
}

const struct yk_peer *yk_peers_next(const struct yk_peers *peers, const struct yk_peer *peer)
{
    return peer == NULL ? yk_table_oldest(&peers->table) : yk_table_next(&peers->table, peer);
}

static const struct yk_peer *next_at(const struct yk_peers *peers, const uint8_t ip[4],
                                     bool is_live, const struct yk_peer *peer)
{
    do { /* the two buckets of one address always differ */
        peer = next_in_bucket(peers, YK_BY_HOST, host_bucket(ip, is_live), peer);
    } while (peer != NULL && memcmp(yk_peer_host(peer), ip, 4) != 0);
    return peer;
}

const struct yk_peer *yk_peers_next_at(const struct yk_peers *peers, const uint8_t ip[4],
                                       const struct yk_peer *peer)
{
    bool is_live = peer == NULL || peer->presence == YK_PRESENCE_LIVE;

    peer = next_at(peers, ip, is_live, peer);
    return peer == NULL && is_live ? next_at(peers, ip, false, NULL) : peer;
}

static const struct yk_peer *next_paired(const struct yk_peers *peers, const struct yk_id *producer,
                                         enum yk_viewing viewing, const struct yk_peer *peer)
{
    uint32_t bucket = source_bucket(producer, viewing);

    do {
        peer = next_in_bucket(peers, YK_BY_SOURCE, bucket, peer);
    } while (peer != NULL && !yk_id_equal(&peer->pairing.producer, producer));
    return peer;
}

const struct yk_peer *yk_peers_next_paired(const struct yk_peers *peers,
                                           const struct yk_id *producer, const struct yk_peer *peer)
{
    enum yk_viewing viewing = peer != NULL ? peer->viewing : YK_VIEWING_ACTIVE;

    do {
        peer = next_paired(peers, producer, viewing, peer);
    } while (peer == NULL && viewing++ < YK_VIEWING_NOTHING);
    return peer;
}

void yk_peers_remember_silence(struct yk_peers *peers, const struct yk_id *source, bool was_silent)
{
    struct yk_peer *peer = yk_table_find(&peers->table, source);

    if (peer != NULL) {
        peer->was_silent = was_silent;
    }
}

bool yk_peers_show_as_fallback(const struct yk_peers *peers, const struct yk_id *producer)
{
    const struct yk_peer *peer = NULL;

    do {
        peer =
            next_in_bucket(peers, YK_BY_FALLBACK, source_bucket(producer, YK_VIEWING_ACTIVE), peer);
    } while (peer != NULL && !yk_id_equal(&peer->traits.showing, producer));
    return peer != NULL;
}

const struct yk_peer *yk_peers_next_sibling(const struct yk_peers *peers,
                                            const struct yk_peer *source,
                                            const struct yk_peer *peer)
{
    uint32_t bucket = source->stream.is_usable ? source->links[YK_BY_MEDIA].bucket : 0;

    while ((peer = next_in_bucket(peers, YK_BY_MEDIA, bucket, peer)) != NULL) {
        if (peer != source && peer->presence == YK_PRESENCE_LIVE &&
            peer->source.address.network == source->source.address.network &&
            yk_stream_address_equal(&peer->stream, &source->stream) &&
            yk_stream_senders_equal(yk_peer_text(peer).media, yk_peer_text(source).media)) {
            return peer;
        }
    }
    return NULL;
}

static bool can_meet(const struct yk_peer *peer, const struct yk_stream_address *address,
                     struct yk_slice media, uint16_t network)
{
    return peer->source.address.network == network ||
           (peer->stream.is_usable && !(peer->is_confined && yk_media_is_confined(address, media)));
}

const struct yk_peer *yk_peers_with_media(const struct yk_peers *peers, struct yk_slice media,
                                          const struct yk_peer *except)
{
    const struct yk_peer *peer = NULL;
    uint16_t network = except != NULL ? except->source.address.network : YK_OWN_NETWORK;
    struct yk_stream_address address;
    uint32_t bucket;

    yk_stream_address_read(&address, media, NULL);
    bucket = media_bucket(&address, media);
    while ((peer = next_in_bucket(peers, YK_BY_MEDIA, bucket, peer)) != NULL) {
        if (peer != except && peer->presence == YK_PRESENCE_LIVE &&
            peer->role == YK_ROLE_PRODUCER &&
            (address.is_usable ? yk_stream_address_equal(&peer->stream, &address) &&
                                     !yk_stream_selections_differ(yk_peer_text(peer).media, media)
                               : yk_slice_equal(yk_peer_text(peer).media, media)) &&
            can_meet(peer, &address, media, network)) {
            return peer;
        }
    }
    return NULL;
}

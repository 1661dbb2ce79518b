#include "core/site/site.h"

#include <assert.h>

#include "core/wire/node_event.h"

size_t yk_site_memory(uint32_t tracked)
{
    return yk_aligned(yk_receiver_memory(tracked)) + yk_aligned(yk_peers_memory(tracked));
}

void yk_site_init(struct yk_site *site, void *memory, uint32_t tracked, const struct yk_auth *auth,
                  struct yk_wall wall, uint64_t hash_seed)
{
    uint8_t *peers = (uint8_t *)memory + yk_aligned(yk_receiver_memory(tracked));

    memset(&site->self, 0, sizeof site->self);
    memset(&site->sought, 0, sizeof site->sought);
    site->replay_due = 0;
    site->relays.count = 0;
    yk_receiver_init(&site->receiver, memory, tracked, auth, wall, hash_seed);
    yk_peers_init(&site->peers, peers, tracked, hash_seed);
}

/* Returns `from` with its network, according to this frame and the earlier ones. */
static struct yk_address locate(struct yk_site *site, const struct yk_frame *frame,
                                enum yk_drop drop, struct yk_address from)
{
    bool is_new = yk_drop_is_verified(drop) && yk_relays_note(&site->relays, frame, drop, from);

    from = yk_relays_locate(&site->relays, from);
    if (is_new) {
        yk_peers_note_relay(&site->peers, from);
    }
    return from;
}

static void record(struct yk_site *site, const struct yk_frame *frame, struct yk_address from,
                   const char *key, yk_time now, struct yk_peer_change *change)
{
    memset(change, 0, sizeof *change);
    if (frame->type == YK_TYPE_ANN) {
        yk_peers_announce(&site->peers, &frame->origin, &frame->as.ann, key, now, change);
    } else {
        change->peer = yk_peers_find(&site->peers, &frame->origin);
        change->has_left = frame->type == YK_TYPE_BYE && yk_peers_bye(&site->peers, &frame->origin);
    }
    change->has_two_senders = yk_peers_note_source(&site->peers, frame, YK_DROP_NONE, from, now);
}

void yk_site_record(struct yk_site *site, const struct yk_frame *frame, struct yk_address from,
                    const char *key, yk_time now, struct yk_peer_change *change)
{
    record(site, frame, locate(site, frame, YK_DROP_NONE, from), key, now, change);
}

static void note_clock(struct yk_site *site, const struct yk_frame *frame,
                       const struct yk_peer *peer, yk_time now)
{
    int64_t wall_ns = (int64_t)yk_wall_at(&site->receiver.wall, now);

    yk_peers_note_clock(&site->peers, peer, yk_clock_ahead(frame->ts_ms, wall_ns));
}

static void note_cannot_save(struct yk_site *site, const struct yk_frame *frame,
                             struct yk_address from, yk_time now, struct yk_peer_change *change)
{
    struct yk_ann ann;
    struct yk_id node;

    if (yk_cannot_save_event_read(frame, &site->receiver.decoder, &node, &ann) &&
        !yk_id_equal(&node, &site->self)) {
        change->peer = yk_peers_silence(&site->peers, &node, &ann,
                                        yk_receiver_signer(&site->receiver), from, now);
        change->is_silenced = change->peer != NULL;
        change->has_two_senders = false; /* that would be about the sender */
    }
}

static void note_removal(struct yk_site *site, const struct yk_frame *frame, struct yk_address from,
                         yk_time now)
{
    struct yk_id node;

    /* The caller still needs the sender's own record. */
    if (yk_removed_event_read(frame, &node) && !yk_id_equal(&node, &frame->origin) &&
        !yk_clock_is_recording(frame->ts_ms, (int64_t)yk_wall_at(&site->receiver.wall, now))) {
        yk_peers_note_removal(&site->peers, &node, from);
    }
}

/* A host that lost both its state and its clock sends what looks like a replay of its last run. */
static bool may_have_restarted(const struct yk_peer *peer, const struct yk_frame *frame,
                               struct yk_address from)
{
    return peer->presence != YK_PRESENCE_LIVE &&
           frame->ts_ms < peer->source.latest_ms - YK_CLOCK_DELAY_MS &&
           memcmp(from.ip, peer->source.address.ip, sizeof from.ip) == 0;
}

/* Why the frames of this sender are refused; 0 when the drop says nothing about the sender. */
static enum yk_refused_why why_refused(const struct yk_site *site, const struct yk_frame *frame,
                                       enum yk_drop drop, struct yk_address from, yk_time now)
{
    const struct yk_peer *peer;

    if (drop == YK_DROP_AUTH) {
        return YK_REFUSED_KEY;
    }
    if (drop != YK_DROP_STALE) {
        return 0;
    }
    if (yk_receiver_is_ahead(&site->receiver, frame->seq, now)) {
        int64_t wall_ns = (int64_t)yk_wall_at(&site->receiver.wall, now);

        return yk_clock_distance(yk_clock_ahead(frame->ts_ms, wall_ns)) > YK_SEQ_FUTURE
                   ? YK_REFUSED_AHEAD
                   : YK_REFUSED_HIGH;
    }
    peer = yk_peers_find(&site->peers, &frame->origin); /* a replayed copy has an old timestamp */
    return peer != NULL &&
                   (frame->ts_ms > peer->source.latest_ms || may_have_restarted(peer, frame, from))
               ? YK_REFUSED_LOW
               : 0;
}

static bool is_recent(const struct yk_refused *refused, yk_time now)
{
    return refused->why != 0 && now < refused->at + YK_REFUSED_RECENT;
}

/* The address of a relay stands for many hosts. */
static bool is_from(const struct yk_refused *refused, const uint8_t host[4])
{
    return refused->from.network == YK_OWN_NETWORK &&
           memcmp(refused->from.ip, host, sizeof refused->from.ip) == 0;
}

static bool has_neighbour(const struct yk_site *site, const struct yk_refused *refused)
{
    for (int i = 0; i < YK_REFUSED_MAX; i++) {
        if (&site->refused[i] != refused && is_from(&site->refused[i], refused->from.ip)) {
            return true;
        }
    }
    return false;
}

/* A host's only entry is replaced last, so that a rack does not displace other hosts. */
static struct yk_refused *entry_for(struct yk_site *site, const struct yk_refused *refused)
{
    struct yk_refused *oldest = NULL, *spare = NULL;

    for (struct yk_refused *at = site->refused; at < site->refused + YK_REFUSED_MAX; at++) {
        if (yk_id_equal(&at->origin, &refused->origin)) {
            return at;
        }
        if (site->sought.size > 0 && yk_id_equal(&at->origin, &site->sought)) {
            continue;
        }
        if (oldest == NULL || at->at < oldest->at) {
            oldest = at;
        }
        if ((spare == NULL || at->at < spare->at) && has_neighbour(site, at)) {
            spare = at;
        }
    }
    assert(oldest != NULL); /* only one entry can be the sought one */
    return spare != NULL && is_recent(oldest, refused->at) ? spare : oldest;
}

void yk_site_note_refused(struct yk_site *site, struct yk_refused refused)
{
    if (refused.why != 0) {
        *entry_for(site, &refused) = refused;
    }
}

static void note_refused(struct yk_site *site, const struct yk_frame *frame, enum yk_drop drop,
                         struct yk_address from, yk_time now)
{
    enum yk_refused_why why = why_refused(site, frame, drop, from, now);

    yk_site_note_refused(
        site, (struct yk_refused){.origin = frame->origin, .from = from, .why = why, .at = now});
}

const struct yk_refused *yk_site_refused(const struct yk_site *site, const struct yk_id *id,
                                         yk_time now)
{
    for (int i = 0; i < YK_REFUSED_MAX; i++) {
        const struct yk_refused *refused = &site->refused[i];

        if (id->size > 0 && yk_id_equal(&refused->origin, id)) {
            return is_recent(refused, now) ? refused : NULL;
        }
    }
    return NULL;
}

struct yk_refused yk_site_why_unheard(const struct yk_site *site, const struct yk_id *id,
                                      const uint8_t host[4], yk_time now)
{
    const struct yk_refused *own = yk_site_refused(site, id, now);
    const struct yk_peer *peer = yk_peers_find(&site->peers, id);
    struct yk_refused found = {0};

    if (own != NULL) {
        return *own;
    }
    if (peer != NULL) {
        host = peer->presence != YK_PRESENCE_LIVE ? peer->source.address.ip : NULL;
    }
    for (int i = 0; host != NULL && i < YK_REFUSED_MAX; i++) {
        if (!is_recent(&site->refused[i], now)) {
            return (struct yk_refused){0};
        }
        if (is_from(&site->refused[i], host)) {
            found = site->refused[i];
            found.origin = *id;
        }
    }
    return found;
}

const struct yk_refused *yk_site_next_refused(const struct yk_site *site, enum yk_refused_why why,
                                              const struct yk_refused *previous, yk_time now)
{
    for (const struct yk_refused *refused = previous != NULL ? previous + 1 : site->refused;
         refused < site->refused + YK_REFUSED_MAX; refused++) {
        if (refused->why == why && is_recent(refused, now)) {
            return refused;
        }
    }
    return NULL;
}

enum yk_drop yk_site_receive(struct yk_site *site, struct yk_slice bytes, struct yk_address from,
                             yk_time now, struct yk_frame *frame, struct yk_peer_change *change)
{
    enum yk_drop drop = yk_receiver_admit(&site->receiver, bytes, now, frame);

    memset(change, 0, sizeof *change);
    from = locate(site, frame, drop, from);
    if (drop != YK_DROP_NONE) {
        note_refused(site, frame, drop, from, now);
    }
    if (!yk_drop_is_verified(drop) || yk_id_equal(&frame->origin, &site->self)) {
        return drop;
    }
    if (drop != YK_DROP_NONE) {
        change->peer = yk_peers_find(&site->peers, &frame->origin);
        change->has_two_senders = yk_peers_note_source(&site->peers, frame, drop, from, now);
        return drop;
    }
    record(site, frame, from, yk_receiver_signer(&site->receiver), now, change);
    if (frame->type == YK_TYPE_ANN) {
        note_clock(site, frame, change->peer, now);
    } else {
        note_cannot_save(site, frame, from, now, change);
        note_removal(site, frame, from, now);
    }
    return drop;
}

void yk_site_forget(struct yk_site *site, yk_time now, unsigned most)
{
    yk_peers_forget(&site->peers, now, most);
    if (now >= site->replay_due) {
        yk_time next = yk_replay_expire(&site->receiver.replay, now, most);

        site->replay_due = next < now + YK_HOUR ? next : now + YK_HOUR;
    }
}

yk_time yk_site_deadline(const struct yk_site *site)
{
    yk_time due = yk_peers_deadline(&site->peers);

    return due < site->replay_due ? due : site->replay_due;
}

#include "core/site/site.h"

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

static void note_refused(struct yk_site *site, const struct yk_frame *frame, enum yk_drop drop,
                         struct yk_address from, yk_time now)
{
    enum yk_refused_why why = why_refused(site, frame, drop, from, now);

    yk_site_note_refused(
        site, (struct yk_refused){.origin = frame->origin, .from = from, .why = why, .at = now});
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

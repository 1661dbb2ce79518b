#include "core/site/receiver.h"

uint64_t yk_wall_at(const struct yk_wall *wall, yk_time now)
{
    uint64_t passed = now > wall->at ? now - wall->at : 0;
    uint64_t distance = wall->unix_ns < 0 ? -(uint64_t)wall->unix_ns : (uint64_t)wall->unix_ns;

    if (wall->unix_ns < 0) {
        return passed > distance ? passed - distance : 0;
    }
    return passed < UINT64_MAX - distance ? distance + passed : UINT64_MAX;
}

size_t yk_receiver_memory(uint32_t tracked)
{
    return yk_replay_memory(tracked);
}

void yk_receiver_init(struct yk_receiver *rx, void *memory, uint32_t tracked,
                      const struct yk_auth *auth, struct yk_wall wall, uint64_t hash_seed)
{
    rx->auth = auth;
    rx->wall = wall;
    rx->seq_floor = 0;
    rx->path = YK_PATH_AUTO;
    rx->signer = NULL;
    for (int i = 0; i < YK_DROP_END; i++) {
        rx->drops[i] = 0;
        rx->last_at[i] = 0;
    }
    yk_replay_init(&rx->replay, memory, tracked, hash_seed);
}

const char *yk_receiver_signer(const struct yk_receiver *rx)
{
    static const char open[YK_FINGERPRINT_SIZE];

    return rx->signer != NULL ? rx->signer->fingerprint : open;
}

bool yk_receiver_is_ahead(const struct yk_receiver *rx, uint64_t seq, yk_time now)
{
    uint64_t bound = yk_wall_at(&rx->wall, now);

    if (bound < rx->seq_floor) {
        bound = rx->seq_floor;
    }
    return seq > bound && seq - bound > YK_SEQ_FUTURE;
}

static inline enum yk_drop read_signed(struct yk_receiver *rx, struct yk_slice raw,
                                       struct yk_frame *frame, struct yk_digest *digest,
                                       const struct yk_key **signer)
{
    enum yk_drop drop = yk_frame_read_envelope(&rx->decoder, raw, rx->path, frame);
    struct yk_slice parts[2];

    if (drop != YK_DROP_NONE) {
        return drop;
    }
    yk_frame_signed_parts(&rx->decoder, parts);
    if (!yk_auth_verify(rx->auth, parts, rx->decoder.sig, digest, signer)) {
        return YK_DROP_AUTH;
    }
    return yk_frame_read_body(&rx->decoder, frame) ? YK_DROP_NONE : YK_DROP_MALFORMED;
}

bool yk_receiver_verify(struct yk_receiver *rx, struct yk_slice raw, struct yk_frame *frame)
{
    const struct yk_key *signer;
    struct yk_digest digest;

    return read_signed(rx, raw, frame, &digest, &signer) == YK_DROP_NONE;
}

/* Checks in the order of docs/protocol.md#admission. The first check that fails gives
 * the reason for the drop. */
static enum yk_drop check(struct yk_receiver *rx, struct yk_slice raw, yk_time now,
                          struct yk_frame *frame, const struct yk_key **signer)
{
    struct yk_digest digest;
    enum yk_drop drop = read_signed(rx, raw, frame, &digest, signer);

    if (drop != YK_DROP_NONE) {
        return drop;
    }
    if (yk_receiver_is_ahead(rx, frame->seq, now)) {
        return YK_DROP_STALE;
    }
    return yk_replay_check(&rx->replay, &frame->origin, frame->seq, &digest, now);
}

enum yk_drop yk_receiver_admit(struct yk_receiver *rx, struct yk_slice raw, yk_time now,
                               struct yk_frame *frame)
{
    const struct yk_key *signer;
    enum yk_drop drop = check(rx, raw, now, frame, &signer);

    if (drop == YK_DROP_NONE) {
        rx->signer = signer;
    }
    rx->drops[drop]++;
    rx->last_at[drop] = now;
    return drop;
}

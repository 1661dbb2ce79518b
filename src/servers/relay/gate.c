#include "relay/gate.h"

#include <stdlib.h>

#include "base/duration.h"
#include "core/wire/relay_port.h"

#define NOTE(kind, ...) yk_relay_problem_note(gate->problems, kind, now, __VA_ARGS__)

bool yk_gate_open(struct yk_relay_gate *gate, const struct yk_auth *auth,
                  struct yk_relay_problems *problems, struct yk_refusal *why)
{
    size_t first = yk_aligned(yk_receiver_memory(YK_GATE_TRACKED));
    uint64_t seed;

    if (!yk_random(&seed, sizeof seed, why)) {
        return false;
    }
    gate->problems = problems;
    gate->memory =
        yk_new(first + yk_table_memory(YK_GATE_TRACKED, sizeof(struct yk_gate_origin)), why);
    if (gate->memory == NULL) {
        return false;
    }
    yk_receiver_init(&gate->receiver, gate->memory, YK_GATE_TRACKED, auth, (struct yk_wall){0},
                     seed);
    yk_table_init(&gate->origins, (uint8_t *)gate->memory + first, YK_GATE_TRACKED,
                  sizeof(struct yk_gate_origin), seed);
    return true;
}

void yk_gate_close(struct yk_relay_gate *gate)
{
    free(gate->memory);
    gate->memory = NULL;
}

const char *yk_gate_place(const struct yk_id *network)
{
    return network->size == 0 ? "this network" : network->text;
}

static void explain_unverified(struct yk_relay_gate *gate, const struct yk_id *network,
                               enum yk_drop drop, size_t size, yk_time now)
{
    if (network->size == 0) {
        if (drop == YK_DROP_AUTH) {
            NOTE(YK_RELAY_LOCAL_KEY, "frames in this network are not signed with the relay's key "
                                     "and are not passed; compare the keys with \"yoke why\"");
        }
    } else if (drop == YK_DROP_AUTH) {
        NOTE(YK_RELAY_OTHER_KEY,
             "dropping frames from %s: unsigned, or signed with another key; give each site its "
             "own broker.topic, and all networks of a site the same key",
             network->text);
    } else if (drop == YK_DROP_OVERSIZE) {
        NOTE(YK_RELAY_OVERSIZE,
             "dropping oversized messages from %s (%zu bytes); only its relay should publish there",
             network->text, size);
    } else {
        NOTE(YK_RELAY_JUNK,
             "dropping messages from %s that are not frames; only its relay should publish there",
             network->text);
    }
}

static void note_twin(struct yk_relay_gate *gate, struct yk_gate_origin *origin,
                      const struct yk_id *network, yk_time now)
{
    if (!origin->has_twin || !yk_id_equal(network, &origin->network)) {
        origin->twin_networks[0] = origin->network;
        origin->twin_networks[1] = *network;
    }
    origin->has_twin = true;
    NOTE(YK_RELAY_TWINS,
         "%s exists twice, in %s and in %s; give one of them another ID, then restart the other",
         origin->entry.id.text, yk_gate_place(&origin->twin_networks[0]),
         yk_gate_place(&origin->twin_networks[1]));
}

/* A copy of an earlier frame has an earlier time, and a number close to the current one. */
static bool is_twin(const struct yk_gate_origin *origin, const struct yk_id *network,
                    const struct yk_frame *frame)
{
    return frame->type == YK_TYPE_ANN &&
           (frame->ts_ms > origin->ts_ms || frame->seq == origin->seq ||
            (origin->seq - frame->seq > YK_SEQ_BLOCK && !yk_id_equal(network, &origin->network)));
}

static void explain_repeat(struct yk_relay_gate *gate, const struct yk_id *network,
                           enum yk_drop drop, const struct yk_frame *frame, yk_time now)
{
    struct yk_gate_origin *origin = yk_table_find(&gate->origins, &frame->origin);
    const char *id = frame->origin.text, *here = yk_gate_place(network);

    if (origin == NULL) {
        return;
    }
    origin->was_copied |= drop == YK_DROP_DUP && !yk_id_equal(network, &origin->network);
    if (drop == YK_DROP_STALE && is_twin(origin, network, frame)) {
        note_twin(gate, origin, network, now);
    } else if (network->size == 0) {
        return; /* multicast may duplicate and reorder */
    } else if (yk_id_equal(network, &origin->network)) {
        NOTE(YK_RELAY_REPEATED,
             "dropping repeated frames from %s; the broker replays them, or that network has a "
             "second relay",
             here);
    } else {
        NOTE(YK_RELAY_REPEATED,
             "frames of %s arrive from both %s and %s; a network has a second relay, which should "
             "be stopped, or the broker replays them",
             id, yk_gate_place(&origin->network), here);
    }
}

static void remember(struct yk_relay_gate *gate, const struct yk_id *network,
                     const struct yk_frame *frame, yk_time now)
{
    struct yk_gate_origin *origin = yk_table_find(&gate->origins, &frame->origin);

    if (origin == NULL) {
        if (gate->origins.count == gate->origins.capacity) {
            yk_table_remove(&gate->origins, yk_table_oldest(&gate->origins));
        }
        origin = yk_table_add(&gate->origins, &frame->origin);
    } else if (!yk_id_equal(network, &origin->network) && !origin->was_copied) {
        /* Twins that started in the same second take turns with the highest number. */
        if (origin->moved_at != 0 && now - origin->moved_at < YK_PEER_TIMEOUT) {
            note_twin(gate, origin, network, now);
        }
        origin->moved_at = now;
    }
    origin->was_copied = false;
    yk_table_touch(&gate->origins, origin);
    origin->network = *network;
    origin->seq = frame->seq;
    origin->ts_ms = frame->ts_ms;
    origin->passed_ms = frame->ts_ms > origin->passed_ms ? frame->ts_ms : origin->passed_ms;
}

/* Nodes and tools recognize a second sender by its stale announcements, so those pass too. Each
 * must be later than every frame that has passed, which no copy is. */
static bool admit_twin(struct yk_relay_gate *gate, const struct yk_frame *frame)
{
    struct yk_gate_origin *origin = yk_table_find(&gate->origins, &frame->origin);

    if (origin == NULL || frame->type != YK_TYPE_ANN || frame->ts_ms <= origin->passed_ms) {
        return false;
    }
    origin->passed_ms = frame->ts_ms;
    return true;
}

static void explain_age(struct yk_relay_gate *gate, const struct yk_id *network, const char *id,
                        int64_t age_ms, yk_time now)
{
    char age[YK_DURATION_MAX];

    yk_duration(age, yk_time_of_ms((uint64_t)age_ms));
    if (network->size == 0) {
        NOTE(YK_RELAY_BEHIND,
             "the clock of %s is %s behind this host's, and other networks drop frames that are "
             "over 5 min old; check NTP there and here",
             id, age);
    } else {
        NOTE(YK_RELAY_REPLAY,
             "dropping frames of %s from %s that are %s old; its clock is wrong, or the broker "
             "replays them: check NTP there and here",
             id, network->text, age);
    }
}

bool yk_gate_is_relayed(struct yk_relay_gate *gate, struct yk_slice raw, struct yk_address from)
{
    struct yk_frame frame;

    if (from.has_relay_port && yk_receiver_verify(&gate->receiver, raw, &frame)) {
        yk_relays_note(&gate->relays, &frame, YK_DROP_NONE, from);
    }
    return yk_relays_locate(&gate->relays, from).network != 0;
}

bool yk_gate_admit(struct yk_relay_gate *gate, const struct yk_id *network, struct yk_slice raw,
                   yk_time now)
{
    struct yk_frame frame;
    enum yk_drop drop = yk_receiver_admit(&gate->receiver, raw, now, &frame);
    int64_t age_ms;

    if (!yk_drop_is_verified(drop)) {
        explain_unverified(gate, network, drop, raw.size, now);
        return false;
    }
    age_ms = (int64_t)(yk_wall_at(&gate->receiver.wall, now) / YK_MS) - frame.ts_ms;
    if (drop == YK_DROP_NONE) {
        remember(gate, network, &frame, now);
    }
    if (age_ms > (int64_t)(YK_RELAY_AGE_MAX / YK_MS) &&
        (network->size > 0 || drop == YK_DROP_NONE)) {
        explain_age(gate, network, frame.origin.text, age_ms, now);
        return network->size == 0; /* this host's clock may be the wrong one */
    }
    if (drop == YK_DROP_STALE && yk_receiver_is_ahead(&gate->receiver, frame.seq, now)) {
        NOTE(YK_RELAY_CLOCK,
             "dropping frames of %s from %s that are over an hour ahead; check NTP there and here",
             frame.origin.text, yk_gate_place(network));
    } else if (drop != YK_DROP_NONE) {
        explain_repeat(gate, network, drop, &frame, now);
        return drop == YK_DROP_STALE && admit_twin(gate, &frame);
    }
    return drop == YK_DROP_NONE;
}

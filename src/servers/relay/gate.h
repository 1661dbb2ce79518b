/* gate.h - decides which frames a relay passes. One receiver serves both directions, so a frame
 * passes at most once and cannot circulate. No I/O and no clock. */
#pragma once

#include "core/site/relays.h"
#include "relay/problems.h"

#define YK_GATE_TRACKED 16384

/* The last frame accepted from a sender. Used to explain later frames that are dropped. */
struct yk_gate_origin {
    struct yk_entry entry;
    struct yk_id network; /* "none": this one */
    uint64_t seq;
    int64_t ts_ms;
    int64_t passed_ms; /* the latest time in any frame that was passed with this ID */
    bool was_copied;   /* the same frame came from another network too */
    yk_time moved_at;  /* when its frames last began to come from another network; 0: never */
    bool has_twin;
    struct yk_id twin_networks[2];
};

struct yk_relay_gate {
    struct yk_receiver receiver; /* the owner keeps its `wall` current */
    struct yk_table origins;
    struct yk_relays relays; /* other relays that send to this network */
    struct yk_relay_problems *problems;
    void *memory;
};

bool yk_gate_open(struct yk_relay_gate *gate, const struct yk_auth *auth,
                  struct yk_relay_problems *problems, struct yk_refusal *why);
void yk_gate_close(struct yk_relay_gate *gate);

/* True when a datagram of the group comes from a relay. Does not admit the frame, so the broker's
 * copy still passes. */
bool yk_gate_is_relayed(struct yk_relay_gate *gate, struct yk_slice raw, struct yk_address from);
/* True when the frame is to be passed on. `network` is where it comes from; "none": the group. */
bool yk_gate_admit(struct yk_relay_gate *gate, const struct yk_id *network, struct yk_slice raw,
                   yk_time now);
/* The network's name for people. */
const char *yk_gate_place(const struct yk_id *network);

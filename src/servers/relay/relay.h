/* relay.h - the parts that the service and --check share: control group, broker and gate. */
#pragma once

#include "net/group.h"
#include "relay/gate.h"
#include "relay/link.h"
#include "relay/networks.h"

/* Zeroed and static: a name lookup may still use it after yk_relay_close. */
struct yk_relay {
    uv_loop_t loop;
    struct yk_auth *auth;
    struct yk_relay_settings *settings;
    struct yk_network network; /* as it was at the start */
    struct yk_group group;
    struct yk_relay_link link;
    struct yk_relay_gate gate;
    struct yk_networks networks;
    struct yk_relay_problems problems;
    yk_time node_heard_at; /* in this network, to within a second; at first, the start */
    char silence[YK_REFUSAL_MAX];
    char instance[17]; /* random, for each process */
    char client_id[YK_ID_MAX + 32];
    char heartbeat[YK_HEARTBEAT_MAX];
    char receives[YK_RECEIVES_MAX];
};

/* Loads the settings and starts to connect and to listen. The callbacks get `relay` as their owner.
 * With `is_check`, the group's socket cannot send. yk_relay_close must follow in any case. */
bool yk_relay_open(struct yk_relay *relay, const char *path, bool is_check,
                   void (*datagram)(void *relay, const struct yk_datagram *datagram),
                   struct yk_link_callbacks callbacks, struct yk_refusal *why);
void yk_relay_close(struct yk_relay *relay);
/* Loads the settings and keys again. Changes nothing on failure. */
bool yk_relay_reload(struct yk_relay *relay, const char *path, struct yk_refusal *why);
/* Passes a frame to the gate; `network` is NULL for the group. */
bool yk_relay_admit(struct yk_relay *relay, const struct yk_id *network, struct yk_slice frame);
/* For a datagram of the group that no relay has passed on. Only an announcement shows a node. */
void yk_relay_note_node(struct yk_relay *relay, struct yk_slice datagram);
/* Sets `silence`, and logs it once, if no node was heard for so long and no problem says why. */
void yk_relay_review_silence(struct yk_relay *relay, yk_time limit);

/* service.c: copies frames until SIGTERM or SIGINT. */
bool yk_relay_serve(const char *path, struct yk_refusal *why);
/* check.c: prints the result of each test. False with YK_EXIT_NO if one has failed. */
bool yk_relay_check(const char *path, struct yk_refusal *why);

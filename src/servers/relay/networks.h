/* networks.h - the other relays, as their heartbeats describe them. A heartbeat is the text
 * "relay INSTANCE [HEARD...]" or "check INSTANCE" on the network's topic. HEARD is the relay's
 * setting; the user property "receives" lists the networks whose heartbeats really arrive. A
 * heartbeat is not signed, so it only produces warnings and never enters a network. No I/O and no
 * clock. */
#pragma once

#include "core/site/lru_table.h"
#include "relay/problems.h"
#include "relay/settings.h"

#define YK_NETWORKS_MAX 256
#define YK_HEARTBEAT_MAX ((YK_RELAY_FILTER_MAX + 2) * (YK_ID_MAX + 1))
#define YK_RECEIVES_MAX 3072 /* keeps the longest heartbeat within 8 KiB */
#define YK_NETWORK_SILENCE (5 * YK_SECOND)

enum yk_heartbeat_kind { YK_HEARTBEAT_NONE, YK_HEARTBEAT_RELAY, YK_HEARTBEAT_CHECK };

struct yk_relay_network {
    struct yk_entry entry;
    struct yk_id instance, earlier_instance;
    yk_time heard_at;   /* its relay's last heartbeat; 0: only --check was heard */
    yk_time checked_at; /* the last heartbeat of --check */
    /* The first and last of the consecutive heartbeats whose "receives" lacks us; 0: none. */
    yk_time missed_since, missed_at;
    bool receives_us;    /* according to its "hear" */
    bool has_two_relays; /* their heartbeats alternate */
};

struct yk_networks {
    struct yk_table table;
    void *memory;
};

bool yk_networks_open(struct yk_networks *networks, struct yk_refusal *why);
void yk_networks_close(struct yk_networks *networks);

void yk_heartbeat_write(char out[YK_HEARTBEAT_MAX], const struct yk_relay_settings *settings,
                        const char *instance, bool is_check);
/* Writes the value of "receives", which begins with `own`; "" when it does not fit. */
void yk_networks_report(const struct yk_networks *networks, const struct yk_id *own, yk_time now,
                        char out[YK_RECEIVES_MAX]);
/* Records the message from `network` if it is a heartbeat. `receives` may be NULL. */
enum yk_heartbeat_kind yk_networks_receive(struct yk_networks *networks, const struct yk_id *own,
                                           const struct yk_id *network, struct yk_slice message,
                                           const char *receives, yk_time now);

/* True when that network's relay keeps reporting that our heartbeats, which we have published
 * since `since`, do not arrive. */
bool yk_network_misses_us(const struct yk_relay_network *network, yk_time since);
/* Notes the networks that are silent or do not hear this one; returns how many are heard. To be
 * called while connected, which has been so since `since`. */
unsigned yk_networks_review(const struct yk_networks *networks,
                            const struct yk_relay_settings *settings,
                            struct yk_relay_problems *problems, yk_time since, yk_time now);

/* site.h - the nodes of one folder behind the agent's filter, and a twin of each screen that
 * receives every frame. Network and disks are perfect and take no time. There are no drivers,
 * because no acknowledgment depends on one. */
#pragma once

#include "shell/filter.h"

#define MEMBERS 6
#define ACKS_MAX 8
#define QUEUE_MAX 256
#define WALL_NS UINT64_C(1796018523000000000) /* at time 0 */

struct datagram {
    size_t size;
    uint8_t bytes[YK_FRAME_MAX];
};

struct core {
    struct yk_node *node; /* NULL: not running */
    struct yk_durable disk;
    bool is_twin; /* its frames reach nobody */
    size_t ack_count;
    struct yk_ack acks[ACKS_MAX]; /* the distinct ones since `ack_count` was reset */
};

struct member {
    struct yk_id id;
    struct yk_node_type type;
    struct core core, twin;
    struct yk_filter_node filtered;
};

struct site {
    yk_time now;
    bool has_directory;
    struct yk_auth auth;            /* open mode */
    struct member members[MEMBERS]; /* the first receives every frame */
    struct yk_filter filter;
    void *filter_memory;
    size_t queued;
    struct datagram queue[QUEUE_MAX];
};

/* Starts the process without any node. */
void site_start(struct site *site, uint64_t seed);
/* Starts a member's `core` or `twin` from its disk. */
void site_start_core(struct site *site, struct member *member, struct core *core, uint64_t seed,
                     yk_time state_age);
/* Cuts the power of the process and the twins. */
void site_stop(struct site *site);

/* Delivers the datagram, and then every frame that it causes. */
void site_send(struct site *site, const struct datagram *datagram);
/* Runs all timers that are due until `time`. */
void site_run_until(struct site *site, yk_time time);

bool core_has_ack(const struct core *core, const struct yk_ack *ack);

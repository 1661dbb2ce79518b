/* group.h - receives from the control group in an event loop: keeps the group joined, reads in
 * batches under load, and replaces a socket that fails. It never sends, so the snooper can link
 * it; other programs call yk_socket_send on `socket`. */
#pragma once

#include "net/coalescer.h"
#include "net/join.h"
#include "net/path_filter.h"

/* Batches that can be read at once without starving timers and signals. */
#define YK_GROUP_BATCHES_MAX 16

struct yk_group_callbacks {
    /* Datagrams may be waiting. Must call yk_group_read or yk_group_want(false). */
    void (*ready)(void *owner);
    /* Called by yk_group_read for each datagram, which is valid during the call. */
    void (*datagram)(void *owner, const struct yk_datagram *datagram);
    /* A link or address of this host changed, or the group was joined again. */
    void (*changed)(void *owner);
};

/* Zeroed before use, and not moved while open. */
struct yk_group {
    const struct yk_network *network; /* NULL: not open */
    bool (*mute)(int fd);
    void *owner;
    struct yk_group_callbacks callbacks;
    struct yk_socket socket;
    struct yk_coalescer coalescer;
    struct yk_join join;
    struct yk_path_filter path_filter;
    /* When the current batch was read. */
    yk_time read_at;
    int64_t read_wall_ns;
};

/* Opens the socket; `network` is borrowed. Unless it is NULL, `mute` shuts this socket and every
 * replacement down for writing, and returns false with errno on failure. */
bool yk_group_open(struct yk_group *group, const struct yk_network *network, bool (*mute)(int fd),
                   struct yk_refusal *why);
/* Joins the group, as soon as the interface allows, and starts calling back from the loop. */
bool yk_group_start(struct yk_group *group, uv_loop_t *loop, void *owner,
                    struct yk_group_callbacks callbacks, struct yk_refusal *why);
/* Safe at any stage, including after a failure. The memory must stay until the loop has run once
 * more. */
void yk_group_close(struct yk_group *group);

/* Pauses (false) or resumes (true) the `ready` callback. */
void yk_group_want(struct yk_group *group, bool want);
/* Delivers waiting datagrams, at most `batches` times YK_SOCKET_BATCH. */
void yk_group_read(struct yk_group *group, unsigned batches);
/* Packets that the kernel's reverse path filter dropped recently. */
uint64_t yk_group_filtered(struct yk_group *group, yk_time now);

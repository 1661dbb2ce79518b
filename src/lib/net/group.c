#include "net/group.h"

#include <errno.h>
#include <string.h>

#include "base/clock.h"
#include "base/handle.h"

static bool apply_mute(const struct yk_group *group)
{
    return group->mute == NULL || group->mute(group->socket.fd);
}

bool yk_group_open(struct yk_group *group, const struct yk_network *network, bool (*mute)(int fd),
                   struct yk_refusal *why)
{
    if (!yk_socket_open(&group->socket, network, why)) {
        return false;
    }
    group->network = network;
    group->mute = mute;
    return apply_mute(group) ||
           yk_refuse(why, YK_EXIT_INTERNAL,
                     "control group: cannot make the socket receive-only: %s; refusing to listen",
                     strerror(errno));
}

static void on_ready(void *owner)
{
    struct yk_group *group = owner;

    if (group->socket.read_error != 0) {
        yk_coalescer_renew(&group->coalescer);
        if (!apply_mute(group)) {
            return; /* read_error stays set, so this is retried after the coalescer's pause */
        }
    }
    group->callbacks.ready(group->owner);
}

bool yk_group_start(struct yk_group *group, uv_loop_t *loop, void *owner,
                    struct yk_group_callbacks callbacks, struct yk_refusal *why)
{
    int error = yk_coalescer_open(&group->coalescer, loop, &group->socket, group, on_ready);

    if (error != 0) {
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "event loop: %s; raise the open file limit (ulimit -n)",
                         uv_strerror(error));
    }
    group->owner = owner;
    group->callbacks = callbacks;
    yk_group_want(group, true);
    return yk_join_open(&group->join, loop, &group->socket, group->network->interface, owner,
                        callbacks.changed, why);
}

void yk_group_close(struct yk_group *group)
{
    if (group->network == NULL) {
        return;
    }
    yk_coalescer_close(&group->coalescer);
    if (yk_handle_is_open(&group->join.retry)) {
        yk_join_close(&group->join);
    }
    yk_socket_close(&group->socket);
    group->network = NULL;
}

void yk_group_want(struct yk_group *group, bool want)
{
    yk_coalescer_want(&group->coalescer, want);
}

void yk_group_read(struct yk_group *group, unsigned batches)
{
    size_t count = YK_SOCKET_BATCH;

    for (unsigned batch = 0; batch < batches && count == YK_SOCKET_BATCH; batch++) {
        count = yk_coalescer_read(&group->coalescer);
        group->read_at = yk_now();
        group->read_wall_ns = yk_wall_now();
        for (size_t i = 0; i < count; i++) {
            group->callbacks.datagram(group->owner, &group->socket.batch[i]);
        }
    }
}

uint64_t yk_group_filtered(struct yk_group *group, yk_time now)
{
    return yk_path_filter_recent(&group->path_filter, now);
}

#include "net/watch.h"

#include <errno.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/handle.h"

#define READS_MAX 64 /* messages read per wake-up; if more wait, the loop wakes again */

/* Parses only losses of carrier: for everything else the owner reads the current state. One
 * datagram has one message. */
static void handle_notice(struct yk_watch *watch, const struct nlmsghdr *message, size_t size)
{
    const struct ifinfomsg *link = NLMSG_DATA(message);

    if (NLMSG_OK(message, size) && message->nlmsg_type == RTM_NEWLINK &&
        message->nlmsg_len >= NLMSG_LENGTH(sizeof *link) && (link->ifi_flags & IFF_RUNNING) == 0) {
        watch->carrier_lost(watch->owner, link->ifi_index);
    }
}

static void readable(uv_poll_t *poll, int status, int events)
{
    struct yk_watch *watch = poll->data;
    union {
        struct nlmsghdr head;
        char bytes[8192];
    } message;
    int error = 0;

    (void)status;
    (void)events;
    for (int i = 0; error == 0 && i < READS_MAX; i++) {
        ssize_t size = recv(watch->fd, &message, sizeof message, MSG_DONTWAIT);

        if (size >= 0) {
            handle_notice(watch, &message.head, (size_t)size);
        } else if (errno == ENOBUFS) {
            /* A lost message may have reported the loss of a carrier. */
            watch->carrier_lost(watch->owner, YK_WATCH_ANY);
        } else {
            error = errno;
        }
    }
    if (error == 0 || error == EAGAIN || error == EINTR) {
        yk_watch_again(watch);
    } else {
        uv_poll_stop(poll); /* a failed socket may stay readable and fail each time */
    }
    watch->changed(watch->owner);
}

void yk_watch_again(struct yk_watch *watch)
{
    if (!uv_is_active((uv_handle_t *)&watch->poll)) {
        uv_poll_start(&watch->poll, UV_READABLE, readable);
    }
}

int yk_watch_open(struct yk_watch *watch, uv_loop_t *loop, void *owner,
                  void (*carrier_lost)(void *owner, int ifindex), void (*changed)(void *owner))
{
    /* Routes too: they decide which interface the kernel chooses. */
    struct sockaddr_nl address = {
        .nl_family = AF_NETLINK, .nl_groups = RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV4_ROUTE};
    int error;

    watch->owner = owner;
    watch->carrier_lost = carrier_lost;
    watch->changed = changed;
    watch->fd = socket(AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (watch->fd < 0) {
        return -errno;
    }
    watch->refusal =
        bind(watch->fd, (const struct sockaddr *)&address, sizeof address) == 0 ? 0 : errno;
    error = yk_poll_open(loop, &watch->poll, watch->fd, watch, readable);
    if (error != 0) {
        close(watch->fd);
    }
    return error;
}

void yk_watch_close(struct yk_watch *watch)
{
    uv_close((uv_handle_t *)&watch->poll, NULL);
    close(watch->fd);
}

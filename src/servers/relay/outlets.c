#include "relay/outlets.h"

#include <errno.h>
#include <unistd.h>

#include "core/wire/relay_port.h"

#define TTL 1 /* docs/protocol.md#transport */

static void shut(struct yk_outlet *outlet)
{
    if (outlet->fd >= 0) {
        close(outlet->fd);
    }
    outlet->fd = -1;
}

static bool bind_port(const struct yk_outlet *outlet, const struct yk_socket *group)
{
    for (unsigned attempt = 0; attempt < YK_RELAY_PORTS; attempt++) {
        struct sockaddr_in local = {
            .sin_family = AF_INET,
            .sin_port = htons(yk_relay_port(yk_slice_of(outlet->network.text), attempt))};

        if (local.sin_port == group->group.sin_port) {
            continue;
        }
        if (bind(outlet->fd, (const struct sockaddr *)&local, sizeof local) == 0) {
            return true;
        }
        if (errno != EADDRINUSE) {
            break;
        }
    }
    return false;
}

/* Connected, so that it receives nothing and knows its source address. */
static bool open_outlet(struct yk_outlet *outlet, const struct yk_socket *group)
{
    struct ip_mreqn interface = {.imr_address = group->joined_address,
                                 .imr_ifindex = group->joined_ifindex};
    int fd = outlet->fd = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    outlet->ifindex = group->joined_ifindex;
    outlet->interface_address = group->joined_address;
    return fd >= 0 && setsockopt(fd, IPPROTO_IP, IP_MULTICAST_TTL, &(int){TTL}, sizeof(int)) == 0 &&
           setsockopt(fd, IPPROTO_IP, IP_MULTICAST_LOOP, &(int){1}, sizeof(int)) == 0 &&
           setsockopt(fd, IPPROTO_IP, IP_MULTICAST_IF, &interface, sizeof interface) == 0 &&
           setsockopt(fd, IPPROTO_IP, IP_TOS, &(int){YK_RELAY_TOS}, sizeof(int)) == 0 &&
           bind_port(outlet, group) &&
           connect(fd, (const struct sockaddr *)&group->group, sizeof group->group) == 0 &&
           getsockname(fd, (struct sockaddr *)&outlet->source,
                       &(socklen_t){sizeof outlet->source}) == 0;
}

static struct yk_outlet *find(struct yk_outlets *outlets, const struct yk_id *network)
{
    struct yk_outlet *free_one = outlets->all;

    for (struct yk_outlet *one = outlets->all; one < outlets->all + outlets->count; one++) {
        if (yk_id_equal(&one->network, network)) {
            return one;
        }
        free_one = one->used_at < free_one->used_at ? one : free_one;
    }
    if (outlets->count < YK_OUTLETS_MAX) {
        free_one = &outlets->all[outlets->count++];
    } else {
        shut(free_one);
    }
    *free_one = (struct yk_outlet){.network = *network, .fd = -1};
    return free_one;
}

int yk_outlets_send(struct yk_outlets *outlets, const struct yk_socket *group,
                    const struct yk_id *network, struct yk_slice frame)
{
    struct yk_outlet *outlet = find(outlets, network);
    int error;

    outlet->used_at = ++outlets->sends;
    if (outlet->ifindex != group->joined_ifindex ||
        outlet->interface_address.s_addr != group->joined_address.s_addr) {
        shut(outlet);
    }
    if (group->joined_ifindex == 0) {
        return ENETDOWN;
    }
    if ((outlet->fd >= 0 || open_outlet(outlet, group)) &&
        send(outlet->fd, frame.data, frame.size, 0) >= 0) {
        return 0;
    }
    error = errno;
    shut(outlet); /* its source address may be gone */
    return error;
}

bool yk_outlets_include(const struct yk_outlets *outlets, struct yk_address from)
{
    for (const struct yk_outlet *one = outlets->all; one < outlets->all + outlets->count; one++) {
        if (one->source.sin_port == htons(from.port) &&
            memcmp(&one->source.sin_addr, from.ip, sizeof from.ip) == 0) {
            return true;
        }
    }
    return false;
}

void yk_outlets_close(struct yk_outlets *outlets)
{
    for (size_t i = 0; i < outlets->count; i++) {
        shut(&outlets->all[i]);
    }
}

#include "base/interface_master.h"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <stdint.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define NESTING_MAX 8 /* the kernel's MAX_NEST_DEV */

static const struct rtattr *find_attribute(const struct rtattr *attribute, unsigned size,
                                           unsigned type)
{
    for (; RTA_OK(attribute, size); attribute = RTA_NEXT(attribute, size)) {
        if ((attribute->rta_type & (unsigned)NLA_TYPE_MASK) == type) {
            return attribute;
        }
    }
    return NULL;
}

/* A member of a VRF has a master too, but keeps its addresses and its traffic. */
static bool takes_traffic(const struct rtattr *link_info)
{
    static const char *const kinds[] = {"bridge", "bond", "team"};
    const struct rtattr *kind =
        find_attribute(RTA_DATA(link_info), RTA_PAYLOAD(link_info), IFLA_INFO_SLAVE_KIND);

    for (size_t i = 0; kind != NULL && i < sizeof kinds / sizeof *kinds; i++) {
        if (strncmp(RTA_DATA(kind), kinds[i], RTA_PAYLOAD(kind)) == 0) {
            return true;
        }
    }
    return false;
}

static unsigned read_master(const struct nlmsghdr *reply)
{
    const struct rtattr *first = IFLA_RTA(NLMSG_DATA(reply));
    const struct rtattr *master = find_attribute(first, IFLA_PAYLOAD(reply), IFLA_MASTER);
    const struct rtattr *link_info = find_attribute(first, IFLA_PAYLOAD(reply), IFLA_LINKINFO);
    uint32_t index = 0;

    if (master != NULL && RTA_PAYLOAD(master) == sizeof index && link_info != NULL &&
        takes_traffic(link_info)) {
        memcpy(&index, RTA_DATA(master), sizeof index);
    }
    return index;
}

/* Returns 0 if there is none. Uses write, not send: the snooper links this code. */
static unsigned master_of(int fd, unsigned index)
{
    const struct {
        struct nlmsghdr head;
        struct ifinfomsg link;
    } request = {
        .head = {.nlmsg_len = sizeof request,
                 .nlmsg_type = RTM_GETLINK,
                 .nlmsg_flags = NLM_F_REQUEST},
        .link = {.ifi_index = (int)index},
    };
    union {
        struct nlmsghdr head;
        char bytes[8192];
    } reply;
    ssize_t size = write(fd, &request, sizeof request) == sizeof request
                       ? recv(fd, &reply, sizeof reply, MSG_DONTWAIT)
                       : -1;

    return size > 0 && NLMSG_OK(&reply.head, (size_t)size) && reply.head.nlmsg_type == RTM_NEWLINK
               ? read_master(&reply.head)
               : 0;
}

bool yk_interface_master(const char *name, char master[IF_NAMESIZE])
{
    unsigned next = if_nametoindex(name);
    int fd = next != 0 ? socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE) : -1;
    unsigned top = 0;

    if (fd < 0) {
        return false;
    }
    for (int depth = 0; depth < NESTING_MAX && (next = master_of(fd, next)) != 0; depth++) {
        top = next;
    }
    close(fd);
    return top != 0 && if_indextoname(top, master) != NULL;
}

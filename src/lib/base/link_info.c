#include "base/link_info.h"

#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* Uses write, not send: the snooper links this code. The reply is queued when write returns. */
bool yk_link_info_read(union yk_link_info *info, unsigned ifindex)
{
    const struct {
        struct nlmsghdr head;
        struct ifinfomsg link;
    } request = {
        .head = {.nlmsg_len = sizeof request,
                 .nlmsg_type = RTM_GETLINK,
                 .nlmsg_flags = NLM_F_REQUEST},
        .link = {.ifi_index = (int)ifindex},
    };
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    ssize_t size = -1;

    if (fd < 0) {
        return false;
    }
    if (write(fd, &request, sizeof request) == sizeof request) {
        size = recv(fd, info, sizeof *info, MSG_DONTWAIT);
    }
    close(fd);
    return size > 0 && NLMSG_OK(&info->head, (size_t)size) && info->head.nlmsg_type == RTM_NEWLINK;
}

unsigned yk_link_info_flags(const union yk_link_info *info)
{
    const struct ifinfomsg *link = NLMSG_DATA(&info->head);

    return link->ifi_flags;
}

const struct rtattr *yk_link_info_find(const union yk_link_info *info, const struct rtattr *parent,
                                       unsigned type)
{
    const struct rtattr *at = parent != NULL ? RTA_DATA(parent) : IFLA_RTA(NLMSG_DATA(&info->head));
    unsigned size = (unsigned)(parent != NULL ? RTA_PAYLOAD(parent) : IFLA_PAYLOAD(&info->head));

    for (; RTA_OK(at, size); at = RTA_NEXT(at, size)) {
        if ((at->rta_type & (unsigned)NLA_TYPE_MASK) == type) {
            return at;
        }
    }
    return NULL;
}

uint32_t yk_link_info_number(const union yk_link_info *info, unsigned type)
{
    const struct rtattr *attribute = yk_link_info_find(info, NULL, type);
    uint32_t value = 0;

    if (attribute != NULL && RTA_PAYLOAD(attribute) == sizeof value) {
        memcpy(&value, RTA_DATA(attribute), sizeof value);
    }
    return value;
}

bool yk_link_info_has_kind(const union yk_link_info *info, unsigned type, const char *kind)
{
    const struct rtattr *parent = yk_link_info_find(info, NULL, IFLA_LINKINFO);
    const struct rtattr *found = parent != NULL ? yk_link_info_find(info, parent, type) : NULL;

    return found != NULL && strncmp(RTA_DATA(found), kind, RTA_PAYLOAD(found)) == 0;
}

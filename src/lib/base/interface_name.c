#include "base/interface_name.h"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define ALTERNATIVE_NAME_MAX 128 /* the kernel's ALTIFNAMSIZ, with the terminator */

struct link_message {
    struct nlmsghdr head;
    struct ifinfomsg link;
    struct rtattr attribute;
    char name[ALTERNATIVE_NAME_MAX];
};

/* if_nametoindex cannot pass a name of IF_NAMESIZE bytes or more. Returns 0 if there is none. */
static unsigned index_of_long_name(const char *name, size_t size)
{
    struct link_message reply,
        request = {
            .head = {.nlmsg_len =
                         (uint32_t)(offsetof(struct link_message, name) + RTA_ALIGN(size + 1)),
                     .nlmsg_type = RTM_GETLINK,
                     .nlmsg_flags = NLM_F_REQUEST},
            .attribute = {.rta_len = (unsigned short)RTA_LENGTH(size + 1),
                          .rta_type = IFLA_ALT_IFNAME},
        };
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    bool is_found;

    if (fd < 0) {
        return 0;
    }
    memcpy(request.name, name, size + 1);
    /* write, not send: the snooper links this code. Only the start of the reply is needed. */
    is_found = write(fd, &request, request.head.nlmsg_len) > 0 &&
               recv(fd, &reply, sizeof reply, MSG_DONTWAIT) >=
                   (ssize_t)offsetof(struct link_message, attribute) &&
               reply.head.nlmsg_type == RTM_NEWLINK;
    close(fd);
    return is_found ? (unsigned)reply.link.ifi_index : 0;
}

bool yk_interface_primary_name(const char *name, char primary[IF_NAMESIZE])
{
    size_t size = strlen(name);
    unsigned index;

    /* The kernel would take the address label "eth0:1" for "eth0". */
    if (size >= ALTERNATIVE_NAME_MAX || strchr(name, ':') != NULL) {
        return false;
    }
    index = size < IF_NAMESIZE ? if_nametoindex(name) : index_of_long_name(name, size);
    return index != 0 && if_indextoname(index, primary) != NULL;
}

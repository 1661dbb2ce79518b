#include "base/interface_master.h"

#include <string.h>

#include "base/link_info.h"

#define NESTING_MAX 8 /* the kernel's MAX_NEST_DEV */

/* A member of a VRF has a master too, but keeps its addresses and its traffic. */
static bool master_takes_traffic(const union yk_link_info *info)
{
    static const char *const kinds[] = {"bridge", "bond", "team"};
    const struct rtattr *parent = yk_link_info_find(info, NULL, IFLA_LINKINFO);
    const struct rtattr *kind =
        parent != NULL ? yk_link_info_find(info, parent, IFLA_INFO_SLAVE_KIND) : NULL;

    for (size_t i = 0; kind != NULL && i < sizeof kinds / sizeof *kinds; i++) {
        if (strncmp(RTA_DATA(kind), kinds[i], RTA_PAYLOAD(kind)) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns 0 if there is none. */
static unsigned master_of(unsigned index)
{
    union yk_link_info info;

    return index != 0 && yk_link_info_read(&info, index) && master_takes_traffic(&info)
               ? yk_link_info_number(&info, IFLA_MASTER)
               : 0;
}

bool yk_interface_master(const char *name, char master[IF_NAMESIZE])
{
    unsigned next = if_nametoindex(name), top = 0;

    for (int depth = 0; depth < NESTING_MAX && (next = master_of(next)) != 0; depth++) {
        top = next;
    }
    return top != 0 && if_indextoname(top, master) != NULL;
}

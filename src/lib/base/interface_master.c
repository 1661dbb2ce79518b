#include "base/interface_master.h"

#include <stddef.h>

#include "base/link_info.h"

#define NESTING_MAX 8 /* the kernel's MAX_NEST_DEV */

/* A member of a VRF has a master too, but keeps its addresses and its traffic. */
static bool master_takes_traffic(const union yk_link_info *info)
{
    return yk_link_info_has_kind(info, IFLA_INFO_SLAVE_KIND, "bridge") ||
           yk_link_info_has_kind(info, IFLA_INFO_SLAVE_KIND, "bond") ||
           yk_link_info_has_kind(info, IFLA_INFO_SLAVE_KIND, "team");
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

/* path_filter.h - counts packets that the kernel's reverse path filter dropped recently. It
 * drops packets from a host when the route to that host does not use the interface on which they
 * arrived. No socket receives them. */
#pragma once

#include "core/wire/types.h"

struct yk_path_filter {
    yk_time since;   /* start of the time window; 0: not started */
    uint64_t then;   /* the kernel's count at that time */
    uint64_t before; /* packets dropped in the previous window */
};

/* Returns how many packets were dropped in the last 10 to 20 s; 0 also when the kernel's count
 * cannot be read. */
uint64_t yk_path_filter_recent(struct yk_path_filter *filter, yk_time now);

/* link_info.h - asks the kernel to describe a network interface (RTM_GETLINK). */
#pragma once

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <stdbool.h>
#include <stdint.h>

#define YK_LINK_INFO_MAX 16384 /* bytes; a description has about 1500 */

union yk_link_info {
    struct nlmsghdr head;
    char bytes[YK_LINK_INFO_MAX];
};

/* False when the kernel does not give the description. */
bool yk_link_info_read(union yk_link_info *info, unsigned ifindex);
/* Returns the IFF_ flags. */
unsigned yk_link_info_flags(const union yk_link_info *info);
/* Finds an IFLA_ attribute, within `parent` unless that is NULL. Returns NULL if there is none. */
const struct rtattr *yk_link_info_find(const union yk_link_info *info, const struct rtattr *parent,
                                       unsigned type);
/* Returns the value of a 32-bit attribute; 0 if there is none. */
uint32_t yk_link_info_number(const union yk_link_info *info, unsigned type);
/* `type` is IFLA_INFO_KIND for the interface's own kind, or IFLA_INFO_SLAVE_KIND for its master's. */
bool yk_link_info_has_kind(const union yk_link_info *info, unsigned type, const char *kind);

/* interface_name.h - resolves the alternative names of network interfaces ("altname" in ip link). */
#pragma once

#include <net/if.h>
#include <stdbool.h>

/* Writes the primary name of the interface that has `name` as its primary or alternative name.
 * False: there is none at present. */
bool yk_interface_primary_name(const char *name, char primary[IF_NAMESIZE]);

/* interface_master.h - finds the bridge or bond that receives the traffic of an interface. */
#pragma once

#include <net/if.h>
#include <stdbool.h>

/* Writes the name of the topmost bridge, bond or team that has `name` as a port. False: it is not
 * such a port. A port can still send, but the kernel delivers what it receives to that master. */
bool yk_interface_master(const char *name, char master[IF_NAMESIZE]);

/* list.h - reads the output of `usbip list -r HOST`: the devices that can be imported from that
 * host. Devices that are already imported are not listed. */
#pragma once

#include "drivers/link/busid.h"

/* True when the busid is listed. Other lines and truncated lines are ignored. */
bool yk_usbip_list_has(struct yk_slice output, const char *busid);

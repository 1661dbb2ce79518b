/* edid.h - finds the CEC physical address that a TV assigns to the device at one of its inputs. USB
 * adapters cannot read it themselves. */
#pragma once

#include "core/wire/types.h"

#define YK_EDID_FILES "/sys/class/drm/card*-*/edid"

/* Returns the address in an EDID, or YK_CEC_NO_ADDRESS. */
uint16_t yk_edid_cec_address(struct yk_slice edid);
/* Returns how many files that match the glob `pattern` have an address, and sets `address` to the
 * last one. */
unsigned yk_edid_find_cec_address(const char *pattern, uint16_t *address);

/* mac.h - the MAC address by which an appliance is recognized. */
#pragma once

#include "core/wire/types.h"

/* Zeroed: none. */
struct yk_mac {
    uint8_t bytes[6];
};
#define YK_MAC_TEXT_MAX sizeof "C2:00:00:6C:32:DB"

/* Reads 12 hexadecimal digits in either case, and ignores colons, hyphens and dots. Any other text
 * gives none, and so does the broadcast address. */
struct yk_mac yk_mac_parse(struct yk_slice text);
/* Writes "C2:00:00:6C:32:DB", or "" for none, and returns `out`. */
const char *yk_mac_format(char out[YK_MAC_TEXT_MAX], struct yk_mac mac);
#define YK_MAC_TEXT(mac) yk_mac_format((char[YK_MAC_TEXT_MAX]){0}, mac)

bool yk_mac_is_set(struct yk_mac mac);
/* True also if both are none. */
bool yk_mac_equal(struct yk_mac a, struct yk_mac b);
/* True if both are set and equal, so that they prove one device. */
bool yk_mac_matches(struct yk_mac a, struct yk_mac b);

#include "core/wire/mac.h"

#include <stdio.h>
#include <string.h>

#define DIGITS 12

/* Negative: not a hexadecimal digit. */
static int digit_value(uint8_t byte)
{
    uint8_t lower = byte | 0x20;

    if (byte >= '0' && byte <= '9') {
        return byte - '0';
    }
    return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : -1;
}

struct yk_mac yk_mac_parse(struct yk_slice text)
{
    static const struct yk_mac broadcast = {{0xff, 0xff, 0xff, 0xff, 0xff, 0xff}};
    struct yk_mac mac = {0};
    size_t digits = 0;

    for (size_t i = 0; i < text.size; i++) {
        uint8_t byte = text.data[i];
        int value = digit_value(byte);

        if (value >= 0 && digits < DIGITS) {
            mac.bytes[digits / 2] = (uint8_t)(mac.bytes[digits / 2] << 4 | value);
            digits++;
        } else if (byte != ':' && byte != '-' && byte != '.') {
            return (struct yk_mac){0};
        }
    }
    return digits == DIGITS && !yk_mac_equal(mac, broadcast) ? mac : (struct yk_mac){0};
}

const char *yk_mac_format(char out[YK_MAC_TEXT_MAX], struct yk_mac mac)
{
    out[0] = '\0';
    if (yk_mac_is_set(mac)) {
        snprintf(out, YK_MAC_TEXT_MAX, "%02X:%02X:%02X:%02X:%02X:%02X", mac.bytes[0], mac.bytes[1],
                 mac.bytes[2], mac.bytes[3], mac.bytes[4], mac.bytes[5]);
    }
    return out;
}

bool yk_mac_is_set(struct yk_mac mac)
{
    return !yk_mac_equal(mac, (struct yk_mac){0});
}

bool yk_mac_equal(struct yk_mac a, struct yk_mac b)
{
    return memcmp(a.bytes, b.bytes, sizeof a.bytes) == 0;
}

bool yk_mac_matches(struct yk_mac a, struct yk_mac b)
{
    return yk_mac_is_set(a) && yk_mac_equal(a, b);
}

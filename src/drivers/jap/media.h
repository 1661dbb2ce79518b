/* media.h - reads what an encoder announces: {"channel": 7, "group": "239.92.0.7"}. The two must
 * agree: channel = third octet x 100 + fourth octet, in decimal. */
#pragma once

#include "base/refusal.h"
#include "core/wire/types.h"
#include "media/jap.h"

#define YK_JAP_MEDIA_TEXT_MAX 32 /* "channel 9999 (255.255.99.99)", terminated */

struct yk_jap_media {
    uint16_t channel;
    uint16_t audio_channel; /* used in Flexible mode; by default `channel` */
    uint8_t group[4];
    char text[YK_JAP_MEDIA_TEXT_MAX]; /* "channel 7 (239.92.0.7)" */
};

/* Reads announced media (canonical JSON object; size 0 is null), which may be hostile. Ignores
 * unknown members; octets may have leading zeros. False and `why`, with the member's path
 * ("media.channel"), when a member is missing or wrong, the group is `control`, or the two
 * disagree. */
bool yk_jap_media_read(struct yk_jap_media *media, struct yk_slice json, const uint8_t control[4],
                       struct yk_refusal *why);
/* The same for configured media. Their octets must not have leading zeros, because other
 * programs read them too. */
bool yk_jap_media_check(struct yk_jap_media *media, struct yk_slice json, const uint8_t control[4],
                        struct yk_refusal *why);

/* Returns the channel of a group's last two octets, or -1 when one of them is above 99. */
int yk_jap_channel_of(const uint8_t group[4]);

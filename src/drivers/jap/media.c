#include "drivers/jap/media.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "media/announced.h"

#define OCTET_MAX 99 /* of the last two octets: each stands for two decimal digits of the channel */
#define OCTET_DIGITS_MAX 3

int yk_jap_channel_of(const uint8_t group[4])
{
    return group[2] > OCTET_MAX || group[3] > OCTET_MAX ? -1 : group[2] * 100 + group[3];
}

/* Devices write 239.92.00.07, which inet_aton reads as octal and inet_pton refuses. */
static bool parse_group(uint8_t group[4], const char *text)
{
    for (int i = 0; i < 4; i++) {
        size_t digits = strspn(text, "0123456789");
        unsigned value = 0;

        if (digits == 0 || digits > OCTET_DIGITS_MAX) {
            return false;
        }
        for (; digits > 0; digits--) {
            value = value * 10 + (unsigned)(*text++ - '0');
        }
        if (value > UINT8_MAX || *text != (i < 3 ? '.' : '\0')) {
            return false;
        }
        text++;
        group[i] = (uint8_t)value;
    }
    return true;
}

static bool check_pair(const struct yk_jap_media *media, const char *encoded,
                       const uint8_t control[4], struct yk_refusal *why)
{
    int channel = yk_jap_channel_of(media->group);

    if (media->group[0] < 224 || media->group[0] > 239) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is not a multicast address; use the encoder's group",
                         encoded);
    }
    if (channel < 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s does not map to a channel (the last two octets must be 0 "
                         "to %d); use the encoder's group",
                         encoded, OCTET_MAX);
    }
    if (channel != media->channel) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media: channel %d does not match group %s, which is channel %d; use the "
                         "encoder's values",
                         media->channel, encoded, channel);
    }
    return memcmp(media->group, control, 4) != 0 ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "media.group: %s is the control group; give the encoder another channel",
                     encoded);
}

/* If the member is absent, `out` keeps its value. */
static bool read_number(uint16_t *out, const struct yk_json *json, const char *name,
                        struct yk_refusal *why)
{
    size_t token = yk_json_member(json, 0, name);
    uint64_t channel;

    if (token == 0) {
        return true;
    }
    if (!yk_json_get_uint(json, token, &channel) || channel > YK_JAP_CHANNEL_MAX) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.%s: %s is not a channel; use an integer from 0 to %d", name,
                         YK_ANNOUNCED(json, token), YK_JAP_CHANNEL_MAX);
    }
    *out = (uint16_t)channel;
    return true;
}

static bool read_channels(struct yk_jap_media *media, const struct yk_json *json,
                          struct yk_refusal *why)
{
    if (yk_json_member(json, 0, "channel") == 0) {
        return yk_member_missing("media", "channel", "the encoder's channel, such as 7", why);
    }
    if (!read_number(&media->channel, json, "channel", why)) {
        return false;
    }
    media->audio_channel = media->channel;
    return read_number(&media->audio_channel, json, "audio_channel", why);
}

/* Reads the group; `text` gets it as it was written. */
static bool read_group(struct yk_jap_media *media, char text[INET_ADDRSTRLEN],
                       const struct yk_json *json, const uint8_t control[4], struct yk_refusal *why)
{
    size_t token = yk_json_member(json, 0, "group");

    if (token == 0) {
        return yk_member_missing("media", "group", "the channel's group, such as \"239.92.0.7\"",
                                 why);
    }
    if (!yk_announced_string(text, INET_ADDRSTRLEN, json, token) ||
        !parse_group(media->group, text)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is not an IPv4 address; example: \"239.92.0.7\"",
                         YK_ANNOUNCED(json, token));
    }
    return check_pair(media, YK_ANNOUNCED(json, token), control, why);
}

static bool read_media(struct yk_jap_media *media, char group[INET_ADDRSTRLEN],
                       struct yk_slice json, const uint8_t control[4], struct yk_refusal *why)
{
    struct yk_json index;

    memset(media, 0, sizeof *media);
    if (!yk_announced_index(&index, json)) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "media: not an object; example: {\"channel\": 7, \"group\": \"239.92.0.7\"}");
    }
    if (!read_channels(media, &index, why) || !read_group(media, group, &index, control, why)) {
        return false;
    }
    snprintf(media->text, sizeof media->text, "channel %u (%u.%u.%u.%u)", media->channel,
             media->group[0], media->group[1], media->group[2], media->group[3]);
    return true;
}

bool yk_jap_media_read(struct yk_jap_media *media, struct yk_slice json, const uint8_t control[4],
                       struct yk_refusal *why)
{
    char group[INET_ADDRSTRLEN];

    return read_media(media, group, json, control, why);
}

bool yk_jap_media_check(struct yk_jap_media *media, struct yk_slice json, const uint8_t control[4],
                        struct yk_refusal *why)
{
    char group[INET_ADDRSTRLEN], plain[INET_ADDRSTRLEN];

    if (!read_media(media, group, json, control, why)) {
        return false;
    }
    inet_ntop(AF_INET, media->group, plain, sizeof plain);
    return strcmp(plain, group) == 0 ||
           yk_refuse(
               why, YK_EXIT_CONFIG,
               "media.group: \"%s\" has leading zeros, which other programs may reject; use \"%s\"",
               group, plain);
}

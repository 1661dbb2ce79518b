#include "media/multicast.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "media/announced.h"

#define LINK_LOCAL_MASK 0xffffff00u
#define LINK_LOCAL_NET 0xe0000000u /* 224.0.0.0/24: never forwarded, flooded by switches */

static bool check_group(struct in_addr group, const char *encoded, const uint8_t control[4],
                        struct yk_refusal *why)
{
    if (!IN_MULTICAST(ntohl(group.s_addr))) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is not a multicast address; give the encoder one from "
                         "239.0.0.0/8",
                         encoded);
    }
    if ((ntohl(group.s_addr) & LINK_LOCAL_MASK) == LINK_LOCAL_NET) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is in 224.0.0.0/24, which is for routing protocols; give "
                         "the encoder one from 239.0.0.0/8",
                         encoded);
    }
    if (memcmp(&group.s_addr, control, 4) == 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is the control group; give the encoder another one from "
                         "239.0.0.0/8",
                         encoded);
    }
    return true;
}

static bool read_group(struct yk_igmp_media *media, const struct yk_json *json,
                       const uint8_t control[4], struct yk_refusal *why)
{
    size_t token = yk_json_member(json, 0, "group");
    char text[INET_ADDRSTRLEN], published[YK_SHOWN_MAX];

    if (token == 0) {
        return yk_member_missing("media", "group", "a multicast address, like \"239.10.0.5\"", why);
    }
    yk_announced_show(published, json, token);
    if (!yk_announced_string(text, sizeof text, json, token) ||
        inet_pton(AF_INET, text, &media->group) != 1) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is not an IPv4 address; write one like \"239.10.0.5\"",
                         published);
    }
    return check_group(media->group, published, control, why);
}

static bool read_port(struct yk_igmp_media *media, const struct yk_json *json,
                      struct yk_refusal *why)
{
    size_t token = yk_json_member(json, 0, "port");
    char published[YK_SHOWN_MAX];

    if (token == 0) {
        return yk_member_missing("media", "port", "a UDP port, like 5004", why);
    }
    if (!yk_announced_port(&media->port, json, token)) {
        yk_announced_show(published, json, token);
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.port: %s is not a port; write an integer from 1 to 65535",
                         published);
    }
    return true;
}

bool yk_igmp_media_read(struct yk_igmp_media *media, struct yk_slice json, const uint8_t control[4],
                        struct yk_refusal *why)
{
    struct yk_json index;
    char group[INET_ADDRSTRLEN];

    memset(media, 0, sizeof *media);
    if (!yk_announced_index(&index, json)) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "media: no object; write one like {\"group\": \"239.10.0.5\", \"port\": 5004}");
    }
    if (!read_group(media, &index, control, why) || !read_port(media, &index, why)) {
        return false;
    }
    inet_ntop(AF_INET, &media->group, group, sizeof group);
    snprintf(media->text, sizeof media->text, "%s:%u", group, media->port);
    return true;
}

bool yk_igmp_media_equal(const struct yk_igmp_media *a, const struct yk_igmp_media *b)
{
    return a->group.s_addr == b->group.s_addr && a->port == b->port;
}

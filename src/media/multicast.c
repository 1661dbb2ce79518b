#include "media/multicast.h"

#include <arpa/inet.h>
#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "core/wire/stream_address.h"
#include "media/announced.h"

/* Says why media of this form cannot be used. Always returns false. */
static bool refuse_media(enum yk_media_form form, struct yk_slice json, struct yk_refusal *why)
{
    struct yk_json index;
    char group[YK_SHOWN_MAX], port[YK_SHOWN_MAX];

    if (!yk_announced_index(&index, json)) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "media: no object; write one like {\"group\": \"239.10.0.5\", \"port\": 5004}");
    }
    yk_announced_show(group, &index, yk_json_member(&index, 0, "group"));
    yk_announced_show(port, &index, yk_json_member(&index, 0, "port"));
    switch (form) {
    case YK_MEDIA_NO_GROUP:
        return yk_member_missing("media", "group", "a multicast address, like \"239.10.0.5\"", why);
    case YK_MEDIA_NOT_IPV4:
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is not an IPv4 address; write one like \"239.10.0.5\"",
                         group);
    case YK_MEDIA_NOT_MULTICAST:
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is not a multicast address; give the encoder one from "
                         "239.0.0.0/8",
                         group);
    case YK_MEDIA_LINK_LOCAL:
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is in 224.0.0.0/24, which is for routing protocols; give "
                         "the encoder one from 239.0.0.0/8",
                         group);
    case YK_MEDIA_CONTROL_GROUP:
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is the control group; give the encoder another one from "
                         "239.0.0.0/8",
                         group);
    case YK_MEDIA_BAD_PORT:
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.port: %s is not a port; write an integer from 1 to 65535", port);
    default:
        assert(form == YK_MEDIA_NO_PORT || form == YK_MEDIA_CHANNEL);
        return yk_member_missing("media", "port", "a UDP port, like 5004", why);
    }
}

bool yk_igmp_media_read(struct yk_igmp_media *media, struct yk_slice json, const uint8_t control[4],
                        struct yk_refusal *why)
{
    struct yk_stream_address address;
    enum yk_media_form form = yk_stream_address_read(&address, json, control);
    char group[INET_ADDRSTRLEN];

    memset(media, 0, sizeof *media);
    if (form != YK_MEDIA_STREAM || json.size > YK_FRAME_MAX) {
        return refuse_media(form, json, why);
    }
    memcpy(&media->group, address.group, sizeof address.group);
    media->port = address.port;
    inet_ntop(AF_INET, &media->group, group, sizeof group);
    snprintf(media->text, sizeof media->text, "%s:%u", group, media->port);
    return true;
}

bool yk_igmp_media_equal(const struct yk_igmp_media *a, const struct yk_igmp_media *b)
{
    return a->group.s_addr == b->group.s_addr && a->port == b->port;
}

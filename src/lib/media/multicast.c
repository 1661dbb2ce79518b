#include "media/multicast.h"

#include <arpa/inet.h>
#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "base/endpoint.h"
#include "base/nearest.h"
#include "core/wire/stream_address.h"
#include "media/announced.h"
#include "media/protocol.h"

/* Says why media of this form cannot be used. Always returns false. */
static bool refuse_media(enum yk_media_form form, struct yk_slice json, struct yk_refusal *why)
{
    struct yk_json index;
    char group[YK_SHOWN_MAX], port[YK_SHOWN_MAX];

    if (!yk_announced_index(&index, json)) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "media: expected an object; for example {\"group\": \"239.10.0.5\", \"port\": 5004}");
    }
    yk_announced_show(group, &index, yk_json_member(&index, 0, "group"));
    yk_announced_show(port, &index, yk_json_member(&index, 0, "port"));
    switch (form) {
    case YK_MEDIA_NO_GROUP:
        return yk_member_missing("media", "group", "a multicast address, such as \"239.10.0.5\"",
                                 why);
    case YK_MEDIA_NOT_IPV4:
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is not an IPv4 address; use one such as \"239.10.0.5\"",
                         group);
    case YK_MEDIA_NOT_MULTICAST:
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is not a multicast address; use an address in "
                         "239.0.0.0/8",
                         group);
    case YK_MEDIA_LINK_LOCAL:
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is in 224.0.0.0/24, which is reserved for routing "
                         "protocols; use an address in 239.0.0.0/8",
                         group);
    case YK_MEDIA_CONTROL_GROUP:
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.group: %s is the control group; use another address in "
                         "239.0.0.0/8",
                         group);
    case YK_MEDIA_BAD_PORT:
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.port: %s is not a port; use an integer from 1 to 65535", port);
    default:
        assert(form == YK_MEDIA_NO_PORT || form == YK_MEDIA_CHANNEL);
        return yk_member_missing("media", "port", "a UDP port, such as 5004", why);
    }
}

bool yk_igmp_sender_parse(struct in_addr *sender, const char *text)
{
    return yk_unicast_parse((uint8_t *)&sender->s_addr, text);
}

static void warn_if_present(struct yk_igmp_media *media, const struct yk_json *index,
                            const char *name, const char *expected)
{
    size_t token = yk_json_member(index, 0, name);

    if (token != 0) {
        snprintf(media->warning, sizeof media->warning,
                 "media.%s: ignoring invalid value %s; use %s", name, YK_ANNOUNCED(index, token),
                 expected);
    }
}

static void read_selection(struct yk_igmp_media *media, const struct yk_json *index)
{
    char text[INET_ADDRSTRLEN];

    if (!yk_announced_string(text, sizeof text, index, yk_json_member(index, 0, "language")) ||
        !yk_language_parse(media->language, text)) {
        media->language[0] = 0;
        warn_if_present(media, index, "language", "an ISO 639 code, such as \"eng\"");
    }
    if (!yk_announced_port(&media->program, index, yk_json_member(index, 0, "program"))) {
        warn_if_present(media, index, "program", "an integer from 1 to 65535");
    }
    if (yk_announced_string(text, sizeof text, index, yk_json_member(index, 0, "sender")) &&
        yk_igmp_sender_parse(&media->sender, text)) {
        snprintf(media->text, sizeof media->text, "%s", text);
    } else {
        warn_if_present(media, index, "sender", "a unicast IPv4 address");
    }
}

static void read_hold(struct yk_igmp_media *media, const struct yk_json *index)
{
    size_t token = yk_json_member(index, 0, "hold_ms");
    uint64_t ms;

    _Static_assert(YK_HOLD_MAX_MS == 2000, "the warning states the limit");
    media->has_hold = token != 0 && yk_json_get_uint(index, token, &ms) && ms <= YK_HOLD_MAX_MS;
    if (media->has_hold) {
        media->hold_ms = (uint16_t)ms;
    } else {
        warn_if_present(media, index, "hold_ms", "an integer from 0 to 2000");
    }
}

/* Ignoring an invalid seal would make a screen accept plain datagrams. */
static bool read_seal(struct yk_igmp_media *media, const struct yk_json *index,
                      struct yk_refusal *why)
{
    size_t token = yk_json_member(index, 0, "seal");

    return token == 0 ||
           (yk_announced_string(media->seal, sizeof media->seal, index, token) &&
            yk_seal_is_valid(media->seal)) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "media.seal: %s is an unknown form of encryption; upgrade this host",
                     YK_ANNOUNCED(index, token));
}

bool yk_igmp_media_read(struct yk_igmp_media *media, struct yk_slice json, const uint8_t control[4],
                        struct yk_refusal *why)
{
    struct yk_stream_address address;
    enum yk_media_form form = yk_stream_address_read(&address, json, control);
    char group[INET_ADDRSTRLEN];
    struct yk_json index;

    memset(media, 0, sizeof *media);
    if (form != YK_MEDIA_STREAM || !yk_announced_index(&index, json)) {
        return refuse_media(form, json, why);
    }
    memcpy(&media->group, address.group, sizeof address.group);
    media->port = address.port;
    inet_ntop(AF_INET, &media->group, group, sizeof group);
    read_selection(media, &index);
    read_hold(media, &index);
    media->ttl = yk_media_ttl(json);
    if (media->ttl == 0) {
        media->ttl = 1;
        warn_if_present(media, &index, "ttl", "an integer from 1 to 255");
    }
    yk_append(media->text, sizeof media->text, "@", "%s:%u", group, media->port);
    media->admits_browsers = yk_media_admits_browsers(json);
    return read_seal(media, &index, why);
}

void yk_igmp_media_note_typos(struct yk_slice json, void (*note)(const char *line))
{
    static const char *const known[] = {"group",    "port",    "sender", "program",
                                        "language", "hold_ms", "ttl"};
    char name[YK_NEAREST_MAX], line[YK_REFUSAL_MAX];
    struct yk_json index;

    if (!yk_announced_index(&index, json)) {
        return;
    }
    for (size_t key = 1; key < index.count; key = index.tokens[key + 1].next) {
        const char *nearest = yk_announced_string(name, sizeof name, &index, key)
                                  ? yk_nearest(name, known, sizeof known / sizeof *known)
                                  : NULL;

        if (nearest != NULL && strcmp(nearest, name) != 0) {
            snprintf(line, sizeof line,
                     "media: ignoring the unknown member %s; did you mean \"%s\"?",
                     YK_ANNOUNCED(&index, key), nearest);
            note(line);
        }
    }
}

bool yk_igmp_media_equal(const struct yk_igmp_media *a, const struct yk_igmp_media *b)
{
    return a->group.s_addr == b->group.s_addr && a->port == b->port &&
           a->sender.s_addr == b->sender.s_addr && a->program == b->program &&
           strcmp(a->language, b->language) == 0 && a->has_hold == b->has_hold &&
           a->hold_ms == b->hold_ms && strcmp(a->seal, b->seal) == 0;
}

#include "core/wire/stream_address.h"

#include <string.h>

#include "core/wire/json.h"
#include "core/wire/scanner.h"

static bool parse_ipv4(uint8_t out[4], struct yk_slice text)
{
    return yk_scan_ipv4(&text, out) && text.size == 0;
}

static enum yk_media_form read_port(uint16_t *port, const struct yk_json *json)
{
    size_t token = yk_json_member(json, 0, "port");
    uint64_t number;

    if (token == 0) {
        return yk_json_member(json, 0, "channel") != 0 ? YK_MEDIA_CHANNEL : YK_MEDIA_NO_PORT;
    }
    if (!yk_json_get_uint(json, token, &number) || number < 1 || number > UINT16_MAX) {
        return YK_MEDIA_BAD_PORT;
    }
    *port = (uint16_t)number;
    return YK_MEDIA_STREAM;
}

static enum yk_media_form read_members(struct yk_stream_address *address,
                                       const struct yk_json *json, const uint8_t *control)
{
    static const uint8_t link_local[] = {224, 0, 0};
    size_t token = yk_json_member(json, 0, "group");

    if (token == 0) {
        return YK_MEDIA_NO_GROUP;
    }
    if (json->tokens[token].type != YK_JSON_STRING ||
        !parse_ipv4(address->group, yk_json_raw_string(json, token))) {
        memset(address->group, 0, sizeof address->group);
        return YK_MEDIA_NOT_IPV4;
    }
    if (address->group[0] < 224 || address->group[0] > 239) {
        return YK_MEDIA_NOT_MULTICAST;
    }
    if (memcmp(address->group, link_local, sizeof link_local) == 0) {
        return YK_MEDIA_LINK_LOCAL;
    }
    if (control != NULL && memcmp(address->group, control, sizeof address->group) == 0) {
        return YK_MEDIA_CONTROL_GROUP;
    }
    return read_port(&address->port, json);
}

enum yk_media_form yk_stream_address_read(struct yk_stream_address *address, struct yk_slice media,
                                          const uint8_t *control)
{
    struct yk_json json;
    enum yk_media_form form;

    memset(address, 0, sizeof *address);
    if (media.size == 0 || !yk_json_index_canonical(&json, media) ||
        json.tokens[0].type != YK_JSON_OBJECT) {
        return YK_MEDIA_NO_OBJECT;
    }
    form = read_members(address, &json, control);
    address->is_usable = form == YK_MEDIA_STREAM || form == YK_MEDIA_CHANNEL;
    return form;
}

bool yk_stream_address_equal(const struct yk_stream_address *a, const struct yk_stream_address *b)
{
    return memcmp(a->group, b->group, sizeof a->group) == 0 && a->port == b->port &&
           a->is_usable == b->is_usable;
}

/* Encoded members of media; empty when absent. */
struct selection {
    struct yk_slice sender, program, language;
};

static struct yk_slice encoded_member(const struct yk_json *json, const char *name)
{
    size_t token = yk_json_member(json, 0, name);

    return token != 0 ? yk_json_encoded(json, token) : (struct yk_slice){NULL, 0};
}

static struct selection read_selection(struct yk_slice media)
{
    struct yk_json json;

    if (yk_json_index_object(&json, media, YK_DEPTH_MAX).size == 0) {
        return (struct selection){0};
    }
    return (struct selection){encoded_member(&json, "sender"), encoded_member(&json, "program"),
                              encoded_member(&json, "language")};
}

bool yk_stream_selections_differ(struct yk_slice a, struct yk_slice b)
{
    struct selection one = read_selection(a), other = read_selection(b);

    return (one.sender.size > 0 && other.sender.size > 0 &&
            !yk_slice_equal(one.sender, other.sender)) ||
           !yk_slice_equal(one.program, other.program) ||
           !yk_slice_equal(one.language, other.language);
}

bool yk_stream_senders_equal(struct yk_slice a, struct yk_slice b)
{
    return yk_slice_equal(read_selection(a).sender, read_selection(b).sender);
}

uint8_t yk_media_ttl(struct yk_slice media)
{
    struct yk_json json;
    uint64_t ttl;

    if (yk_json_index_object(&json, media, YK_DEPTH_MAX).size == 0 ||
        !yk_json_get_uint(&json, yk_json_member(&json, 0, "ttl"), &ttl) || ttl > UINT8_MAX) {
        return 0;
    }
    return (uint8_t)ttl;
}

bool yk_media_is_sealed(struct yk_slice media)
{
    struct yk_json json;

    return yk_json_index_object(&json, media, YK_DEPTH_MAX).size > 0 &&
           yk_json_member(&json, 0, "seal") != 0;
}

bool yk_media_admits_browsers(struct yk_slice media)
{
    struct yk_json json;

    return yk_json_index_object(&json, media, YK_DEPTH_MAX).size > 0 &&
           json.tokens[yk_json_member(&json, 0, "browsers")].type == YK_JSON_TRUE;
}

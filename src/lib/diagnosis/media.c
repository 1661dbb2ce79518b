#include "diagnosis/media.h"

#include <stdio.h>
#include <string.h>

#include "base/refusal.h"
#include "core/wire/json.h"
#include "core/wire/scanner.h"
#include "core/wire/stream_address.h"
#include "diagnosis/label.h"

#define MEMBERS_MAX 3

/* The members that one kind of media needs, sorted by name, with their types. */
struct shape {
    size_t count;
    const char *names[MEMBERS_MAX];
    enum yk_json_type types[MEMBERS_MAX];
    void (*write)(char *out, const struct yk_json *json, const size_t *values);
};

static int size_of(struct yk_slice text)
{
    return (int)text.size;
}

static const char *start_of(struct yk_slice text)
{
    return (const char *)text.data;
}

static void write_igmp(char *out, const struct yk_json *json, const size_t *values)
{
    struct yk_slice group = yk_json_raw_string(json, values[0]);
    struct yk_slice port = yk_json_encoded(json, values[1]);

    snprintf(out, YK_MEDIA_TEXT_MAX, "%.*s:%.*s", size_of(group), start_of(group), size_of(port),
             start_of(port));
}

static void write_jap(char *out, const struct yk_json *json, const size_t *values)
{
    struct yk_slice channel = yk_json_encoded(json, values[0]);
    struct yk_slice group = yk_json_raw_string(json, values[1]);

    snprintf(out, YK_MEDIA_TEXT_MAX, "channel %.*s (%.*s)", size_of(channel), start_of(channel),
             size_of(group), start_of(group));
}

/* Leaves out the port: it is almost always the usual one, and --json shows it. */
static void write_usbip(char *out, const struct yk_json *json, const size_t *values)
{
    struct yk_slice host = yk_json_raw_string(json, values[1]);

    snprintf(out, YK_MEDIA_TEXT_MAX, "%.*s:", size_of(host), start_of(host));
    for (size_t at = values[0] + 1; at < json->tokens[values[0]].next; at = json->tokens[at].next) {
        struct yk_slice busid = yk_json_encoded(json, at);

        if (json->tokens[at].type == YK_JSON_STRING) {
            busid = yk_json_raw_string(json, at);
        }
        yk_append(out, YK_MEDIA_TEXT_MAX, " ", "%.*s", size_of(busid), start_of(busid));
    }
}

static void write_input(char *out, const struct yk_json *json, const size_t *values)
{
    struct yk_slice host = yk_json_raw_string(json, values[0]);

    snprintf(out, YK_MEDIA_TEXT_MAX, "%.*s: keyboard and mouse (encrypted)", size_of(host),
             start_of(host));
}

static void write_switcher(char *out, const struct yk_json *json, const size_t *values)
{
    struct yk_slice input = yk_json_raw_string(json, values[0]);
    struct yk_slice system = yk_json_raw_string(json, values[1]);

    snprintf(out, YK_MEDIA_TEXT_MAX, "input %.*s of %.*s", size_of(input), start_of(input),
             size_of(system), start_of(system));
}

/* Values are printed as announced, valid or not. */
static const struct shape shapes[] = {
    {2, {"group", "port"}, {YK_JSON_STRING, YK_JSON_INTEGER}, write_igmp},
    {2, {"channel", "group"}, {YK_JSON_INTEGER, YK_JSON_STRING}, write_jap},
    {3, {"busids", "host", "port"}, {YK_JSON_ARRAY, YK_JSON_STRING, YK_JSON_INTEGER}, write_usbip},
    {3,
     {"busids", "host", "tls_port"},
     {YK_JSON_ARRAY, YK_JSON_STRING, YK_JSON_INTEGER},
     write_usbip},
    {2, {"host", "input_port"}, {YK_JSON_STRING, YK_JSON_INTEGER}, write_input},
    {2, {"input", "system"}, {YK_JSON_STRING, YK_JSON_STRING}, write_switcher},
};

static bool has_shape(const struct yk_json *json, const struct shape *shape, size_t *values)
{
    yk_json_members(json, 0, shape->names, shape->count, values);
    for (size_t i = 0; i < shape->count; i++) {
        if (values[i] == 0 || json->tokens[values[i]].type != shape->types[i]) {
            return false;
        }
    }
    return true;
}

static bool is_encrypted_usb(const struct yk_json *json)
{
    return yk_json_member(json, 0, "tls_port") != 0 && yk_json_member(json, 0, "port") == 0;
}

void yk_media_brief(char out[YK_MEDIA_TEXT_MAX], struct yk_slice media)
{
    struct yk_json json;
    size_t values[MEMBERS_MAX];
    bool known = yk_json_index_canonical(&json, media) && json.tokens[0].type == YK_JSON_OBJECT;

    for (size_t i = 0; known && i < sizeof shapes / sizeof shapes[0]; i++) {
        if (has_shape(&json, &shapes[i], values)) {
            shapes[i].write(out, &json, values);
            if (is_encrypted_usb(&json) || yk_media_is_sealed(media)) {
                yk_append(out, YK_MEDIA_TEXT_MAX, " ", "(encrypted)");
            }
            return;
        }
    }
    yk_plain(out, YK_MEDIA_TEXT_MAX, media);
}

bool yk_media_is_input(struct yk_slice media)
{
    struct yk_json json;

    return yk_json_index_canonical(&json, media) && json.tokens[0].type == YK_JSON_OBJECT &&
           yk_json_member(&json, 0, "input_port") != 0;
}

bool yk_media_group(struct yk_slice media, uint8_t group[4], uint16_t *port)
{
    struct yk_stream_address address;

    if (yk_stream_address_read(&address, media, NULL) != YK_MEDIA_STREAM) {
        return false;
    }
    memcpy(group, address.group, sizeof address.group);
    *port = address.port;
    return true;
}

bool yk_media_url(char out[YK_MEDIA_TEXT_MAX], struct yk_slice media)
{
    struct yk_json json;
    uint8_t group[4], ip[4];
    uint16_t port;

    if (!yk_media_group(media, group, &port) || yk_media_is_sealed(media) ||
        !yk_json_index_canonical(&json, media)) {
        return false;
    }

    size_t token = yk_json_member(&json, 0, "sender");
    struct yk_slice sender = json.tokens[token].type == YK_JSON_STRING
                                 ? yk_json_raw_string(&json, token)
                                 : yk_slice_of("");
    bool is_rtp = json.tokens[yk_json_member(&json, 0, "rtp")].type == YK_JSON_TRUE;

    snprintf(out, YK_MEDIA_TEXT_MAX, "%s://", is_rtp ? "rtp" : "udp");
    if (yk_scan_ipv4(&sender, ip) && sender.size == 0) {
        yk_append(out, YK_MEDIA_TEXT_MAX, "", "%u.%u.%u.%u", ip[0], ip[1], ip[2], ip[3]);
    }
    yk_append(out, YK_MEDIA_TEXT_MAX, "@", "%u.%u.%u.%u:%u", group[0], group[1], group[2], group[3],
              port);
    return true;
}

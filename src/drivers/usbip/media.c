#include "drivers/usbip/media.h"

#include <stdio.h>

#include "drivers/link/endpoint.h"

#define EXAMPLE "{\"busids\": [\"1-1\"], \"host\": \"10.0.5.3\", \"port\": 3240}"

static bool read_busid(struct yk_usbip_media *media, const struct yk_link_endpoint *site,
                       const struct yk_json *json, size_t token, struct yk_refusal *why)
{
    struct yk_usbip_target target = {.port = site->port};
    char text[YK_USBIP_BUSID_MAX + 1];

    snprintf(target.host, sizeof target.host, "%s", site->host);
    if (!yk_announced_string(text, sizeof text, json, token) ||
        !yk_usbip_busid_parse(target.busid, yk_slice_of(text))) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "media.busids[%zu]: %s is not a busid; the source must announce one such as \"1-1.2\"",
            media->count, YK_ANNOUNCED(json, token));
    }
    if (yk_usbip_media_has(media, &target)) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "media.busids[%zu]: %s is listed twice; remove the duplicate at the source",
            media->count, YK_ANNOUNCED(json, token));
    }
    if (!yk_usbip_record_fits(&target)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.busids[%zu]: %s and the host address are too long for usbip's "
                         "record; connect the device through fewer hubs",
                         media->count, YK_ANNOUNCED(json, token));
    }
    media->targets[media->count++] = target;
    return true;
}

static bool read_busids(struct yk_usbip_media *media, const struct yk_link_endpoint *site,
                        const struct yk_json *json, struct yk_refusal *why)
{
    size_t token = yk_json_member(json, 0, "busids");
    size_t end;

    if (token == 0) {
        return yk_member_missing("media", "busids", "the source's devices, such as [\"1-1\"]", why);
    }
    end = json->tokens[token].next;
    if (json->tokens[token].type != YK_JSON_ARRAY || end == token + 1) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.busids: %s is not a list of devices; the source must announce one "
                         "such as [\"1-1\"]",
                         YK_ANNOUNCED(json, token));
    }
    for (size_t at = token + 1; at < end; at = json->tokens[at].next) {
        if (media->count == YK_USBIP_BUSIDS_MAX) {
            return yk_refuse(why, YK_EXIT_CONFIG,
                             "media.busids: more than %d devices; export fewer from the source",
                             YK_USBIP_BUSIDS_MAX);
        }
        if (!read_busid(media, site, json, at, why)) {
            return false;
        }
    }
    return true;
}

bool yk_usbip_media_read(struct yk_usbip_media *media, struct yk_slice json, struct yk_refusal *why)
{
    struct yk_link_endpoint site;
    struct yk_json index;
    bool ok;

    memset(media, 0, sizeof *media);
    if (!yk_announced_index(&index, json)) {
        return yk_refuse(why, YK_EXIT_CONFIG, "media: not an object; example: " EXAMPLE);
    }
    media->is_input = yk_json_member(&index, 0, "input_port") != 0;
    if (media->is_input) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media.input_port: the source is a desk, but this port uses the usbip "
                         "driver; pair the desk with a computer's input port");
    }
    media->is_encrypted = yk_json_member(&index, 0, "tls_port") != 0;
    media->is_withdrawn = yk_json_member(&index, 0, "withdrawn") != 0;
    ok = yk_link_endpoint_read(&site, &index, media->is_encrypted ? "tls_port" : "port", why) &&
         read_busids(media, &site, &index, why);
    if (!ok) {
        media->count = 0;
    }
    return ok;
}

bool yk_usbip_media_has(const struct yk_usbip_media *media, const struct yk_usbip_target *target)
{
    for (size_t i = 0; i < media->count; i++) {
        if (yk_usbip_target_equal(&media->targets[i], target)) {
            return true;
        }
    }
    return false;
}

#include "drivers/usbip/source/producer_settings.h"

#include <stdio.h>

#include "base/members.h"
#include "drivers/link/endpoint.h"
#include "drivers/usbip/source/device_id.h"
#include "drivers/usbip/usbip.h"

#define JSON_PATH "driver"
#define ID_EXAMPLE "046d:c31c"

/* ---- a device */

static bool parse_id(struct yk_usbip_identity *identity, const json_t *object,
                     const char *json_path, struct yk_refusal *why)
{
    const char *id = NULL, *end;

    if (!yk_member_string(object, json_path, "id", 64, &id, why) || id == NULL) {
        return json_object_get(object, "id") == NULL;
    }
    end = yk_usbip_device_id_parse(id, &identity->vendor, &identity->product);
    identity->has_id = end != NULL && *end == 0;
    return identity->has_id || yk_refuse(why, YK_EXIT_CONFIG,
                                         "%s.id: %s is not a vendor and product ID; use the form "
                                         "shown by \"lsusb\", such as \"" ID_EXAMPLE "\"",
                                         json_path, YK_SHOWN(json_object_get(object, "id")));
}

static bool parse_object(struct yk_usbip_export *out, const json_t *object, const char *json_path,
                         const char **busid, struct yk_refusal *why)
{
    static const char *const known[] = {"busid", "id", "serial"};
    const char *serial = "";

    if (!yk_members_check(object, json_path, known, sizeof known / sizeof known[0], why) ||
        !yk_member_string(object, json_path, "busid", YK_JSON_PATH_MAX, busid, why) ||
        !parse_id(&out->identity, object, json_path, why) ||
        !yk_member_string(object, json_path, "serial", YK_USBIP_SERIAL_MAX, &serial, why)) {
        return false;
    }
    if (*busid == NULL && !out->identity.has_id) {
        return yk_member_missing(
            json_path, "id",
            "the vendor and product ID from \"lsusb\", or a physical port as \"busid\"", why);
    }
    snprintf(out->identity.serial, sizeof out->identity.serial, "%s", serial);
    return true;
}

static bool parse_export(struct yk_usbip_settings *settings, const json_t *value,
                         const char *json_path, struct yk_refusal *why)
{
    struct yk_usbip_export *out = &settings->exports[settings->count];
    const char *busid = json_string_value(value);

    if (busid == NULL && !parse_object(out, value, json_path, &busid, why)) {
        return false;
    }
    out->is_anywhere = busid == NULL;
    if (!out->is_anywhere && !yk_usbip_busid_parse(out->busid, yk_slice_of(busid))) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: %s is not a busid; use one from \"usbip list -l\", such as \"1-1.2\"",
                         json_path, YK_SHOWN(value));
    }
    for (size_t i = 0; i < settings->count && !out->is_anywhere; i++) {
        if (strcmp(settings->exports[i].busid, out->busid) == 0) {
            return yk_refuse(why, YK_EXIT_CONFIG, "%s: %s is listed twice; remove one", json_path,
                             YK_SHOWN(value));
        }
    }
    settings->count++;
    return true;
}

static bool parse_busids(struct yk_usbip_settings *settings, const json_t *config,
                         struct yk_refusal *why)
{
    const json_t *list = json_object_get(config, "busids");
    const json_t *value;
    size_t index;

    if (list == NULL) {
        return json_object_get(config, "sockets") != NULL ||
               yk_member_missing(JSON_PATH, "busids",
                                 "the devices to export (see \"usbip list -l\"), such as "
                                 "[\"1-1.2\"], or their \"sockets\"",
                                 why);
    }
    if (!json_is_array(list) || json_array_size(list) == 0 ||
        json_array_size(list) > YK_USBIP_BUSIDS_MAX) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH
                         ".busids: %s is not a list of 1 to %d devices; example: [\"1-1.2\"]",
                         YK_SHOWN(list), YK_USBIP_BUSIDS_MAX);
    }
    json_array_foreach (list, index, value) {
        char json_path[YK_JSON_PATH_MAX];

        snprintf(json_path, sizeof json_path, JSON_PATH ".busids[%zu]", index);
        if (!parse_export(settings, value, json_path, why)) {
            return false;
        }
    }
    return true;
}

/* ---- sockets */

static bool parse_socket(struct yk_usbip_settings *settings, const json_t *value,
                         struct yk_refusal *why)
{
    size_t index = settings->socket_count;
    char *socket = settings->sockets[index];

    if (!json_is_string(value) ||
        !yk_usbip_busid_parse(socket, yk_slice_of(json_string_value(value)))) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH ".sockets[%zu]: %s is not a socket; use the bus ID of a device "
                                   "that is plugged in there, such as \"1-2\"",
                         index, YK_SHOWN(value));
    }
    for (size_t i = 0; i < index; i++) {
        if (strcmp(settings->sockets[i], socket) == 0) {
            return yk_refuse(why, YK_EXIT_CONFIG,
                             JSON_PATH ".sockets[%zu]: %s is listed twice; remove one", index,
                             YK_SHOWN(value));
        }
    }
    settings->socket_count++;
    return true;
}

static bool parse_sockets(struct yk_usbip_settings *settings, const json_t *config,
                          struct yk_refusal *why)
{
    const json_t *list = json_object_get(config, "sockets");
    size_t count = json_array_size(list);

    if (list != NULL && (count == 0 || count > YK_USBIP_BUSIDS_MAX)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH
                         ".sockets: %s is not a list of 1 to %d sockets; example: [\"1-2\"]",
                         YK_SHOWN(list), YK_USBIP_BUSIDS_MAX);
    }
    for (size_t i = 0; i < count; i++) {
        if (!parse_socket(settings, json_array_get(list, i), why)) {
            return false;
        }
    }
    return true;
}

/* ---- the rest */

static bool parse_boolean(bool *out, const json_t *config, const char *name, struct yk_refusal *why)
{
    const json_t *value = json_object_get(config, name);

    *out = json_is_true(value);
    if (value != NULL && !json_is_boolean(value)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH ".%s: %s is not a boolean; use true or false", name,
                         YK_SHOWN(value));
    }
    return true;
}

bool yk_usbip_is_encrypted(const json_t *config, bool has_key)
{
    const json_t *choice = json_object_get(config, "encrypt");

    if (choice != nullptr) {
        return json_is_true(choice);
    }
    return has_key && json_is_true(json_object_get(config, "usbipd"));
}

bool yk_usbip_settings_parse(struct yk_usbip_settings *settings, const json_t *config,
                             const struct yk_driver_facts *site, struct yk_refusal *why)
{
    static const char *const known[] = {"type",    "busids", "sockets", "usbipd",      "encrypt",
                                        "reclaim", "host",   "port",    "journal_file"};
    json_int_t port = 0;

    memset(settings, 0, sizeof *settings);
    if (!yk_members_check(config, JSON_PATH, known, sizeof known / sizeof known[0], why) ||
        !parse_busids(settings, config, why) || !parse_sockets(settings, config, why) ||
        !parse_boolean(&settings->encrypt, config, "encrypt", why) ||
        !parse_boolean(&settings->usbipd, config, "usbipd", why) ||
        !parse_boolean(&settings->reclaim, config, "reclaim", why) ||
        !yk_usbip_settings_host(settings->host, config, why) ||
        !yk_member_integer(config, JSON_PATH, "port", 1, UINT16_MAX, &port, why) ||
        !yk_usbip_journal_path(settings->journal_file, sizeof settings->journal_file, config, site,
                               why)) {
        return false;
    }
    if (settings->encrypt && settings->usbipd) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH ".usbipd: true would serve the devices of an encrypted source "
                                   "unencrypted; remove \"usbipd\" or \"encrypt\"");
    }
    settings->encrypts_with_key = yk_usbip_is_encrypted(config, true);
    settings->port = (uint16_t)port; /* 0: not set yet */
    return true;
}

void yk_usbip_settings_follow_key(struct yk_usbip_settings *settings, bool has_key)
{
    if (has_key && settings->encrypts_with_key) {
        settings->encrypt = true;
        settings->usbipd = false;
    }
}

static bool contradicts(const struct yk_usbip_settings *settings,
                        const struct yk_usbip_media *media, struct yk_refusal *why)
{
    const struct yk_usbip_target *target = &media->targets[0];
    bool same = media->count == settings->count;

    for (size_t i = 0; same && i < settings->count; i++) {
        struct yk_usbip_target one = *target;

        snprintf(one.busid, sizeof one.busid, "%s", settings->exports[i].busid);
        same = yk_usbip_media_has(media, &one);
    }
    if (!same) {
        yk_refuse(why, YK_EXIT_CONFIG,
                  "media.busids: does not match driver.busids; remove \"media\", which the driver "
                  "generates");
    } else if (settings->host[0] != 0 && strcmp(settings->host, target->host) != 0) {
        yk_refuse(why, YK_EXIT_CONFIG,
                  "media.host: \"%s\" does not match driver.host \"%s\"; remove one", target->host,
                  settings->host);
    } else if (settings->port != 0 && settings->port != target->port) {
        yk_refuse(why, YK_EXIT_CONFIG, "media.port: %u does not match driver.port %u; remove one",
                  target->port, settings->port);
    } else {
        return false;
    }
    return true;
}

bool yk_usbip_settings_media(struct yk_usbip_settings *settings, struct yk_slice media,
                             struct yk_refusal *why)
{
    struct yk_usbip_media read;

    if (media.size > 0 && (settings->socket_count > 0 || settings->encrypt)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "media: cannot be combined with driver.%s; remove \"media\", which the "
                         "driver generates",
                         settings->encrypt ? "encrypt" : "sockets");
    }
    if (media.size > 0) {
        if (!yk_usbip_media_read(&read, media, why) || contradicts(settings, &read, why)) {
            return false;
        }
        memcpy(settings->host, read.targets[0].host, sizeof settings->host);
        settings->port = read.targets[0].port;
    }
    if (settings->port == 0) {
        settings->port = YK_USBIP_TCP_PORT;
    }
    return true;
}

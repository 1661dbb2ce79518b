#include "drivers/jap/settings.h"

#include <stdio.h>
#include <string.h>

#include "base/members.h"

#define JSON_PATH "driver"
#define HDMI_INPUT_MAX 15 /* one digit of a CEC physical address */

static bool is_host_address(struct in_addr address)
{
    uint32_t ip = ntohl(address.s_addr);

    return ip >> 24 != 0 && ip >> 28 < 14; /* neither "this network" nor multicast and above */
}

static bool parse_host(struct yk_jap_settings *settings, const json_t *config,
                       struct yk_refusal *why)
{
    const char *host = NULL;
    struct in_addr address;

    if (!yk_member_string(config, JSON_PATH, "host", YK_JSON_PATH_MAX, &host, why)) {
        return false;
    }
    if (host == NULL) {
        return yk_member_missing(JSON_PATH, "host",
                                 "the device's IPv4 address, such as \"10.0.5.20\"", why);
    }
    if (inet_pton(AF_INET, host, &address) != 1 || !is_host_address(address)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH ".host: %s is not a unicast IPv4 address; use the device's "
                                   "address, such as \"10.0.5.20\"",
                         YK_SHOWN(json_object_get(config, "host")));
    }
    inet_ntop(AF_INET, &address, settings->host, sizeof settings->host);
    return true;
}

static bool parse_mode(enum yk_jap_mode *mode, const json_t *config, struct yk_refusal *why)
{
    const json_t *member = json_object_get(config, "mode");

    *mode = yk_jap_mode_of(json_is_string(member) ? json_string_value(member) : "");
    return member == NULL || *mode != YK_JAP_MODE_AUTO ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     JSON_PATH ".mode: %s is not a mode; use " YK_JAP_MODE_NAMES ", or "
                               "remove it to have the mode detected",
                     YK_SHOWN(member));
}

/* Refuses a screen's member on a source. */
static bool is_absent(const json_t *config, const char *name, struct yk_refusal *why)
{
    const json_t *member = json_object_get(config, name);

    return member == NULL ||
           yk_refuse(why, YK_EXIT_CONFIG, JSON_PATH ".%s: %s is not allowed on a source; remove it",
                     name, YK_SHOWN(member));
}

bool yk_jap_settings_parse(struct yk_jap_settings *settings, const json_t *config,
                           enum yk_role role, struct yk_refusal *why)
{
    static const char *const known[] = {
        "type",       "host",         "port",    "park_channel",
        "hdmi_input", "wall",         "preview", "select_before_off",
        "mode",       "analog_volume"};
    json_int_t port = YK_JAP_PORT, park = YK_JAP_PARK_CHANNEL, input = 1;

    memset(settings, 0, sizeof *settings);
    if (!yk_members_check(config, JSON_PATH, known, sizeof known / sizeof known[0], why) ||
        !parse_host(settings, config, why) || !parse_mode(&settings->mode, config, why) ||
        !yk_member_boolean(config, JSON_PATH, "analog_volume", &settings->has_volume, why) ||
        !yk_member_integer(config, JSON_PATH, "port", 1, UINT16_MAX, &port, why) ||
        !yk_member_integer(config, JSON_PATH, "park_channel", 0, YK_JAP_CHANNEL_MAX, &park, why) ||
        !yk_member_integer(config, JSON_PATH, "hdmi_input", 0, HDMI_INPUT_MAX, &input, why) ||
        !yk_member_boolean(config, JSON_PATH, "select_before_off", &settings->selects_before_off,
                           why) ||
        !yk_member_boolean(config, JSON_PATH, "wall", &settings->has_walls, why) ||
        !yk_member_boolean(config, JSON_PATH, "preview", &settings->has_preview, why)) {
        return false;
    }
    if (role == YK_ROLE_PRODUCER &&
        !(is_absent(config, "park_channel", why) && is_absent(config, "hdmi_input", why) &&
          is_absent(config, "wall", why) && is_absent(config, "select_before_off", why) &&
          is_absent(config, "analog_volume", why))) {
        return false;
    }
    if (role == YK_ROLE_CONSUMER && settings->has_preview) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH ".preview: true is not allowed on a screen; set it on the "
                                   "transmitter's node");
    }
    if (settings->selects_before_off && input == 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH ".select_before_off: true needs an input to select; set "
                                   "driver.hdmi_input to the TV's input instead of 0");
    }
    settings->hdmi_input = (uint8_t)input;
    settings->port = (uint16_t)port;
    settings->park_channel = (uint16_t)park;
    return true;
}

#include "display/settings.h"

#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/command_member.h"
#include "base/members.h"

#define PLACE "display"
#define TYPES "\"cec\", \"pjlink\", \"samsung\", \"lg\", \"sony\" or \"command\""
#define COUNT(list) (sizeof(list) / sizeof *(list))

static bool read_path(const json_t *display, const char *name, const char **path,
                      struct yk_refusal *why)
{
    if (!yk_member_string(display, PLACE, name, PATH_MAX - 1, path, why)) {
        return false;
    }
    return *path == NULL ||
           (!isspace((unsigned char)**path) &&
            !isspace((unsigned char)(*path)[strlen(*path) - 1])) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     PLACE ".%s: %s has a leading or trailing space; remove it", name,
                     YK_SHOWN(json_object_get(display, name)));
}

/* "1.0.0.0": one hexadecimal digit for each level below the TV. No digit follows a zero. */
static bool parse_cec_address(const char *text, uint16_t *address)
{
    *address = 0;
    if (strlen(text) != strlen("1.0.0.0")) {
        return false;
    }
    for (size_t i = 0; i < 4; i++) {
        const char digit[] = {text[2 * i], 0};
        unsigned long value = strtoul(digit, NULL, 16);

        if (!isxdigit((unsigned char)digit[0]) || (i > 0 && text[2 * i - 1] != '.') ||
            (i > 0 && value != 0 && (*address & 0xf) == 0)) {
            return false;
        }
        *address = (uint16_t)(*address << 4 | value);
    }
    return *address != 0 && *address != YK_CEC_NO_ADDRESS;
}

static bool parse_cec(struct yk_display_settings *settings, const json_t *display,
                      struct yk_refusal *why)
{
    static const char *const known[] = {"type", "device", "address"};
    const char *address = NULL;

    settings->cec.device = YK_CEC_DEVICE;
    settings->cec.address = YK_CEC_NO_ADDRESS;
    if (!yk_members_check(display, PLACE, known, COUNT(known), why) ||
        !read_path(display, "device", &settings->cec.device, why) ||
        !yk_member_string(display, PLACE, "address", YK_JSON_PATH_MAX, &address, why)) {
        return false;
    }
    if (settings->cec.device[0] != '/') {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         PLACE ".device: %s is not an absolute path; use a path such as "
                               "\"" YK_CEC_DEVICE "\"",
                         YK_SHOWN(json_object_get(display, "device")));
    }
    return address == NULL || parse_cec_address(address, &settings->cec.address) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     PLACE ".address: %s is not a CEC physical address; use \"1.0.0.0\" for the "
                           "TV's HDMI 1, \"2.0.0.0\" for HDMI 2, and so on",
                     YK_SHOWN(json_object_get(display, "address")));
}

/* `port` is the default. */
static bool parse_host(struct yk_endpoint *at, const json_t *display, json_int_t port,
                       struct yk_refusal *why)
{
    const char *host = NULL;

    if (!yk_member_string(display, PLACE, "host", YK_JSON_PATH_MAX, &host, why)) {
        return false;
    }
    if (!yk_member_integer(display, PLACE, "port", 1, UINT16_MAX, &port, why)) {
        return yk_blame(why, YK_REFUSED_INVALID, PLACE ".port");
    }
    if (host == NULL) {
        return yk_member_missing(PLACE, "host", "the display's IPv4 address, such as \"10.0.5.9\"",
                                 why);
    }
    at->port = (uint16_t)port;
    return yk_unicast_parse(at->ip, host) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     PLACE ".host: %s is not a unicast IPv4 address; use the display's address "
                           "without a port, such as \"10.0.5.9\"",
                     YK_SHOWN(json_object_get(display, "host"))) ||
           yk_blame(why, YK_REFUSED_INVALID, PLACE ".host");
}

/* The type of input from 1 to 6, then its number. Class 2 also has the numbers A to Z. */
static bool parse_input(char input[3], const json_t *value, struct yk_refusal *why)
{
    char text[24] = "";

    if (value == NULL) {
        return true;
    }
    if (json_is_integer(value)) {
        snprintf(text, sizeof text, "%" JSON_INTEGER_FORMAT, json_integer_value(value));
    } else if (json_is_string(value)) {
        snprintf(text, sizeof text, "%s", json_string_value(value));
    }
    if (strlen(text) != 2 || text[0] < '1' || text[0] > '6' || text[1] == '0' ||
        !isalnum((unsigned char)text[1])) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         PLACE ".input: %s is not a PJLink input; use its two-character code, such "
                               "as \"31\" or \"32\" for HDMI",
                         YK_SHOWN(value)) ||
               yk_blame(why, YK_REFUSED_INVALID, PLACE ".input");
    }
    input[0] = text[0];
    input[1] = (char)toupper((unsigned char)text[1]);
    return true;
}

static bool parse_pjlink(struct yk_display_settings *settings, const json_t *display,
                         struct yk_refusal *why)
{
    static const char *const known[] = {"type", "host", "port", "password_file", "input"};

    if (json_object_get(display, "password") != NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         PLACE ".password: not allowed, because the player can read this file; "
                               "store the password in a file with mode 0600 and set " PLACE
                               ".password_file");
    }
    return yk_members_check(display, PLACE, known, COUNT(known), why) &&
           parse_host(&settings->pjlink.at, display, YK_PJLINK_PORT, why) &&
           read_path(display, "password_file", &settings->pjlink.password_file, why) &&
           parse_input(settings->pjlink.input, json_object_get(display, "input"), why);
}

/* "hdmi1" and so on, or the maker's code, such as "0x25". */
static bool parse_signage_input(struct yk_signage_settings *signage, const json_t *value,
                                struct yk_refusal *why)
{
    const char *text = json_is_string(value) ? json_string_value(value) : "";

    signage->input = YK_SIGNAGE_QUERY;
    if (strlen(text) == strlen("hdmi1") && strncasecmp(text, "hdmi", 4) == 0 && text[4] >= '1' &&
        text[4] < '1' + YK_SIGNAGE_HDMI_INPUTS) {
        signage->input = signage->protocol->hdmi[text[4] - '1'];
    } else if (strlen(text) == strlen("0x25") && strncasecmp(text, "0x", 2) == 0 &&
               isxdigit((unsigned char)text[2]) && isxdigit((unsigned char)text[3]) &&
               strcasecmp(text, "0xff") != 0) { /* that is LG's query */
        signage->input = (int)strtol(text, NULL, 16);
    }
    return value == NULL || signage->input != YK_SIGNAGE_QUERY ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     PLACE ".input: %s is not an input; use \"hdmi1\" to \"hdmi4\", or the maker's "
                           "code, such as \"0x25\"",
                     YK_SHOWN(value)) ||
           yk_blame(why, YK_REFUSED_INVALID, PLACE ".input");
}

static bool parse_signage(struct yk_signage_settings *signage, const json_t *display,
                          struct yk_refusal *why)
{
    static const char *const known[] = {"type", "host", "port", "input", "id"};
    const struct yk_signage_protocol *protocol = signage->protocol;
    json_int_t id = protocol->first_id;
    bool good =
        yk_members_check(display, PLACE, known, COUNT(known) - (protocol->last_id == 0), why) &&
        parse_host(&signage->at, display, protocol->port, why) &&
        parse_signage_input(signage, json_object_get(display, "input"), why) &&
        (yk_member_integer(display, PLACE, "id", protocol->first_id, protocol->last_id, &id, why) ||
         yk_blame(why, YK_REFUSED_INVALID, PLACE ".id"));

    signage->id = (int)id;
    return good;
}

static bool parse_command(struct yk_display_settings *settings, const json_t *display,
                          struct yk_refusal *why)
{
    static const char *const known[] = {"type", "on", "off", "status"};

    settings->command.on = json_object_get(display, "on");
    settings->command.off = json_object_get(display, "off");
    settings->command.status = json_object_get(display, "status");
    return yk_members_check(display, PLACE, known, COUNT(known), why) &&
           (settings->command.on != NULL ||
            yk_member_missing(PLACE, "on", "the command that switches the display on", why)) &&
           (settings->command.off != NULL ||
            yk_member_missing(PLACE, "off", "the command that switches the display off", why)) &&
           yk_command_check(settings->command.on, PLACE ".on", why) &&
           yk_command_check(settings->command.off, PLACE ".off", why) &&
           yk_command_check(settings->command.status, PLACE ".status", why);
}

bool yk_display_type_is_networked(const char *type)
{
    return strcmp(type, "pjlink") == 0 || yk_signage_protocol_of(type) != NULL;
}

bool yk_display_settings_parse(struct yk_display_settings *settings, const json_t *display,
                               struct yk_refusal *why)
{
    static const struct {
        const char *name;
        enum yk_display_type type;
        bool (*parse)(struct yk_display_settings *, const json_t *, struct yk_refusal *);
    } types[] = {{"cec", YK_DISPLAY_BY_CEC, parse_cec},
                 {"pjlink", YK_DISPLAY_BY_PJLINK, parse_pjlink},
                 {"command", YK_DISPLAY_BY_COMMAND, parse_command}};
    const char *type = NULL;

    memset(settings, 0, sizeof *settings);
    if (display == NULL) {
        return true;
    }
    if (!json_is_object(display)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         PLACE
                         ": %s is not an object; use one such as {\"type\": \"cec\"}, or omit "
                         "the setting",
                         YK_SHOWN(display));
    }
    if (!yk_member_string(display, PLACE, "type", YK_JSON_PATH_MAX, &type, why)) {
        return false;
    }
    if (type == NULL) {
        return yk_member_missing(PLACE, "type", TYPES, why);
    }
    settings->signage.protocol = yk_signage_protocol_of(type);
    if (settings->signage.protocol != NULL) {
        settings->type = YK_DISPLAY_BY_SIGNAGE;
        return parse_signage(&settings->signage, display, why);
    }
    for (size_t i = 0; i < COUNT(types); i++) {
        if (strcmp(type, types[i].name) == 0) {
            settings->type = types[i].type;
            return types[i].parse(settings, display, why);
        }
    }
    return yk_refuse(why, YK_EXIT_CONFIG, PLACE ".type: %s is unknown; expected " TYPES,
                     YK_SHOWN(json_object_get(display, "type")));
}

#include "tv_tuner/settings.h"

#include <string.h>

#include "base/command_member.h"
#include "base/members.h"
#include "core/wire/tv_channel.h"

#define PLACE "tuner"
#define COUNT(list) (sizeof(list) / sizeof *(list))

static bool parse_directv(struct yk_tv_tuner_settings *settings, const json_t *tuner,
                          struct yk_refusal *why)
{
    static const char *const known[] = {"type", "host", "port", "receiver_id"};
    struct yk_endpoint *at = &settings->at;
    json_int_t port = YK_DIRECTV_PORT;
    const char *host = "";

    if (!yk_members_check(tuner, PLACE, known, COUNT(known), why) ||
        !yk_member_string(tuner, PLACE, "host", YK_JSON_PATH_MAX, &host, why) ||
        !yk_member_integer(tuner, PLACE, "port", 1, UINT16_MAX, &port, why) ||
        !yk_member_string(tuner, PLACE, "receiver_id", YK_RECEIVER_ID_MAX, &settings->receiver_id,
                          why)) {
        return false;
    }
    settings->type = YK_TV_TUNER_DIRECTV;
    at->port = (uint16_t)port;
    return yk_unicast_parse(at->ip, host) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     PLACE ".host: \"%.64s\" is not a unicast IPv4 address; use the receiver's "
                           "address without a port, such as \"10.0.5.30\"",
                     host);
}

static bool parse_command(struct yk_tv_tuner_settings *settings, const json_t *tuner,
                          struct yk_refusal *why)
{
    static const char *const known[] = {"type", "tune", "status"};

    settings->type = YK_TV_TUNER_COMMAND;
    settings->tune = json_object_get(tuner, "tune");
    settings->status = json_object_get(tuner, "status");
    if (!yk_members_check(tuner, PLACE, known, COUNT(known), why) ||
        !yk_command_check(settings->tune, PLACE ".tune", why) ||
        !yk_command_check(settings->status, PLACE ".status", why)) {
        return false;
    }
    for (size_t i = 1; i < json_array_size(settings->tune); i++) {
        if (strstr(json_string_value(json_array_get(settings->tune, i)), YK_CHANNEL_MARK) != NULL) {
            return true;
        }
    }
    return yk_refuse(why, YK_EXIT_CONFIG,
                     PLACE ".tune: needs a command with " YK_CHANNEL_MARK " in an argument; use "
                           "one such as [\"/usr/local/bin/tune\", \"" YK_CHANNEL_MARK "\"]");
}

bool yk_tv_tuner_settings_parse(struct yk_tv_tuner_settings *settings, const json_t *tuner,
                                struct yk_refusal *why)
{
    const char *type = json_string_value(json_object_get(tuner, "type"));

    *settings = (struct yk_tv_tuner_settings){0};
    if (type != NULL && strcmp(type, "directv") == 0) {
        return parse_directv(settings, tuner, why);
    }
    if (type != NULL && strcmp(type, "command") == 0) {
        return parse_command(settings, tuner, why);
    }
    return tuner == NULL ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     PLACE ": %s has no known type; use an object whose \"type\" is \"directv\" or "
                           "\"command\"",
                     YK_SHOWN(tuner));
}

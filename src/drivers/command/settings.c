#include "drivers/command/settings.h"

#include <stdio.h>
#include <string.h>

#include "base/command_member.h"
#include "base/members.h"
#include "core/wire/stream_address.h"
#include "media/encryption.h"

#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._:-"
#define TEXT_MAX 1024 /* a longer name is not even shown */

typedef bool name_check(const char *name, const char *place, struct yk_refusal *why);

static bool refuse_name(const char *name, const char *place, const char *remedy,
                        struct yk_refusal *why)
{
    json_t *value = json_string(name);

    yk_refuse(why, YK_EXIT_CONFIG, "%s: %s is invalid; %s", place,
              value != NULL ? YK_SHOWN(value) : "the name", remedy);
    json_decref(value);
    return false;
}

bool yk_switcher_check_system(const char *name, const char *place, struct yk_refusal *why)
{
    return yk_id_parse(&(struct yk_id){0}, yk_slice_of(name)) ||
           refuse_name(name, place, "use 1 to 64 letters, digits, \".\", \"_\" or \"-\"", why);
}

/* Such a name means nothing to a shell or a line protocol, and cannot be taken for an option. */
bool yk_switcher_check_output(const char *name, const char *place, struct yk_refusal *why)
{
    size_t size = strspn(name, NAME_CHARACTERS);

    return (size > 0 && size <= YK_SWITCHER_NAME_MAX && name[size] == '\0' && name[0] != '-') ||
           refuse_name(name, place,
                       "use 1 to 64 letters, digits, \".\", \"_\", \":\" or \"-\", without a "
                       "leading \"-\"",
                       why);
}

bool yk_switcher_check_input(const char *name, const char *place, struct yk_refusal *why)
{
    bool is_reserved = strcmp(name, YK_SWITCHER_NONE) == 0 ||
                       strcmp(name, YK_SWITCHER_OFFLINE) == 0 ||
                       strcmp(name, YK_SWITCHER_UNKNOWN) == 0;

    return is_reserved ? refuse_name(name, place, "it is reserved, so use another name", why)
                       : yk_switcher_check_output(name, place, why);
}

/* Reads a required member. `out` has room for any name that passes `check`. */
static bool read_name(char out[YK_SWITCHER_NAME_MAX + 1], const json_t *object,
                      const char *json_path, const char *member, name_check *check,
                      struct yk_refusal *why)
{
    char place[YK_JSON_PATH_MAX];
    const char *name = NULL;

    if (!yk_member_string(object, json_path, member, TEXT_MAX, &name, why)) {
        return false;
    }
    if (name == NULL) {
        return yk_member_missing(json_path, member, "its name", why);
    }
    yk_json_path(place, json_path, member);
    snprintf(out, YK_SWITCHER_NAME_MAX + 1, "%s", name);
    return check(name, place, why);
}

static bool read_system(struct yk_id *system, const json_t *object, const char *json_path,
                        struct yk_refusal *why)
{
    char name[YK_SWITCHER_NAME_MAX + 1];

    return read_name(name, object, json_path, "system", yk_switcher_check_system, why) &&
           yk_id_parse(system, yk_slice_of(name));
}

bool yk_switcher_settings_parse(struct yk_switcher_settings *settings, json_t *driver,
                                enum yk_role role, struct yk_refusal *why)
{
    static const char *const known[] = {"type",    "system",     "output",
                                        "command", "park_input", "streams"};

    *settings = (struct yk_switcher_settings){.park_input = YK_SWITCHER_NONE,
                                              .command = json_object_get(driver, "command")};
    if (role == YK_ROLE_PRODUCER) {
        return yk_members_check(driver, "driver", known, 1, why);
    }
    return yk_members_check(driver, "driver", known, sizeof known / sizeof *known, why) &&
           read_system(&settings->system, driver, "driver", why) &&
           read_name(settings->output, driver, "driver", "output", yk_switcher_check_output, why) &&
           (settings->command != NULL ||
            yk_member_missing("driver", "command", "the switcher's program, as [\"PATH\"]", why)) &&
           yk_command_check(settings->command, "driver.command", why) &&
           (json_object_get(driver, "park_input") == NULL ||
            read_name(settings->park_input, driver, "driver", "park_input", yk_switcher_check_input,
                      why)) &&
           yk_member_boolean(driver, "driver", "streams", &settings->has_streams, why);
}

/* ---- media */

static bool read_input(struct yk_switcher_media *media, const json_t *object,
                       struct yk_refusal *why)
{
    return read_system(&media->system, object, "media", why) &&
           read_name(media->input, object, "media", "input", yk_switcher_check_input, why);
}

bool yk_switcher_media_parse(struct yk_switcher_media *media, struct yk_slice json,
                             struct yk_refusal *why)
{
    static const char *const known[] = {"system", "input"};
    json_t *object = json_loadb((const char *)json.data, json.size, 0, NULL);
    bool is_valid =
        object != NULL
            ? yk_members_check(object, "media", known, sizeof known / sizeof *known, why) &&
                  read_input(media, object, why)
            : yk_member_missing("", "media", "{\"system\": \"NAME\", \"input\": \"NAME\"}", why);

    json_decref(object);
    return is_valid;
}

/* The URL is built from the parsed address, so it has none of the source's text. */
static bool read_stream(struct yk_switcher_media *media, struct yk_slice json, const json_t *object,
                        const uint8_t control_group[4], struct yk_refusal *why)
{
    struct yk_stream_address address;
    const uint8_t *ip = address.group;

    if (yk_stream_address_read(&address, json, control_group) != YK_MEDIA_STREAM) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "the source is neither an input of a switcher nor a multicast stream");
    }
    if (yk_media_is_sealed(json)) {
        return yk_refuse(why, YK_EXIT_CONFIG, YK_NOT_FOR_OTHERS "; " YK_ADMIT_OTHERS, "SOURCE");
    }
    if (json_object_get(object, "program") != NULL || json_object_get(object, "sender") != NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "the source selects one program or sender of its stream, which a "
                         "switcher's program is not told");
    }
    snprintf(media->input, sizeof media->input, "%s://%u.%u.%u.%u:%u",
             json_is_true(json_object_get(object, "rtp")) ? "rtp" : "udp", ip[0], ip[1], ip[2],
             ip[3], address.port);
    return true;
}

bool yk_switcher_media_select(struct yk_switcher_media *media, struct yk_slice json,
                              const struct yk_switcher_settings *screen,
                              const uint8_t control_group[4], struct yk_refusal *why)
{
    json_t *object = json_loadb((const char *)json.data, json.size, 0, NULL);
    bool is_input = json_object_get(object, "system") != NULL;
    bool is_stream = !is_input && screen->has_streams;

    *media = (struct yk_switcher_media){0};

    bool is_valid = is_stream ? read_stream(media, json, object, control_group, why)
                              : !is_input || read_input(media, object, why);

    json_decref(object);
    return is_valid &&
           (is_stream || yk_id_equal(&media->system, &screen->system) ||
            yk_refuse(why, YK_EXIT_CONFIG, "the source is not an input of the switcher %s",
                      screen->system.text));
}

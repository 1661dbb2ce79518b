#include "drivers/input/settings.h"

#include <linux/input-event-codes.h>
#include <stdio.h>

#include "base/members.h"
#include "media/desk_id.h"

struct choice {
    const char *name; /* NULL ends a list */
    unsigned value;
};

/* The first choice is the default. */
static bool parse_choice(const struct choice **out, const json_t *config, const char *member,
                         const struct choice *choices, struct yk_refusal *why)
{
    const json_t *value = json_object_get(config, member);
    const char *name = value != NULL ? json_string_value(value) : choices->name;
    char names[128] = "";

    for (; choices->name != NULL; choices++) {
        if (name != NULL && strcmp(name, choices->name) == 0) {
            *out = choices;
            return true;
        }
        yk_append(names, sizeof names, ", ", "%s", choices->name);
    }
    return yk_refuse(why, YK_EXIT_CONFIG, "driver.%s: %s is unknown; use one of: %s", member,
                     YK_SHOWN(value), names);
}

static bool check_kind(const struct yk_driver_facts *site, struct yk_refusal *why)
{
    return site->kind == YK_KIND_USB ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "driver.type: \"input\" carries no video; set node.kind to \"usb\"");
}

/* Checks an optional list of distinct strings. */
static bool check_list(const json_t *list, const char *place, size_t least, size_t most,
                       const char *example, struct yk_refusal *why)
{
    size_t count = json_array_size(list);
    bool is_valid = list == NULL || (json_is_array(list) && count >= least && count <= most);

    for (size_t i = 0; is_valid && i < count; i++) {
        const json_t *value = json_array_get(list, i);

        is_valid = json_is_string(value);
        for (size_t earlier = 0; earlier < i; earlier++) {
            if (json_equal(json_array_get(list, earlier), value) != 0) {
                return yk_refuse(why, YK_EXIT_CONFIG, "%s[%zu]: %s is listed twice; remove one",
                                 place, i, YK_SHOWN(value));
            }
        }
    }
    return is_valid || yk_refuse(why, YK_EXIT_CONFIG,
                                 "%s: %s is not a list of %zu to %zu strings; example: [\"%s\"]",
                                 place, YK_SHOWN(list), least, most, example);
}

bool yk_input_computers_check(const json_t *list, const char *place, struct yk_refusal *why)
{
    if (!check_list(list, place, 0, YK_INPUT_COMPUTERS_MAX, "pc-1", why)) {
        return false;
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *value = json_array_get(list, i);
        struct yk_id id;

        if (!yk_id_parse(&id, yk_slice_of(json_string_value(value))) || id.size > YK_DESK_ID_MAX) {
            return yk_refuse(why, YK_EXIT_CONFIG,
                             "%s[%zu]: %s is not an ID of up to %zu characters; use the ID of the "
                             "computer's video source",
                             place, i, YK_SHOWN(value), YK_DESK_ID_MAX);
        }
    }
    return true;
}

static bool parse_computers(struct yk_input_desk_settings *settings, const json_t *list,
                            struct yk_refusal *why)
{
    if (!yk_input_computers_check(list, "driver.computers", why)) {
        return false;
    }
    settings->computer_count = json_array_size(list);
    for (size_t i = 0; i < settings->computer_count; i++) {
        (void)yk_id_parse(&settings->computers[i],
                          yk_slice_of(json_string_value(json_array_get(list, i))));
    }
    return true;
}

static bool parse_devices(struct yk_input_desk_settings *settings, const json_t *list,
                          struct yk_refusal *why)
{
    if (!check_list(list, "driver.devices", 1, YK_INPUT_DEVICES_MAX, "/dev/input/event0", why)) {
        return false;
    }
    settings->device_count = json_array_size(list);
    for (size_t i = 0; i < settings->device_count; i++) {
        const json_t *value = json_array_get(list, i);
        const char *path = json_string_value(value);

        if (path[0] != '/' || strlen(path) >= YK_INPUT_PATH_MAX) {
            return yk_refuse(why, YK_EXIT_CONFIG,
                             "driver.devices[%zu]: %s is not an absolute path of up to %d bytes; "
                             "use an event device from /dev/input/by-id",
                             i, YK_SHOWN(value), YK_INPUT_PATH_MAX - 1);
        }
        strcpy(settings->devices[i], path);
    }
    return true;
}

bool yk_input_desk_settings_parse(struct yk_input_desk_settings *settings, const json_t *config,
                                  const struct yk_driver_facts *site, struct yk_refusal *why)
{
    static const char *const known[] = {"type", "computers", "devices", "hotkey", "host", "port"};
    static const struct choice hotkeys[] = {
        {"right-ctrl", KEY_RIGHTCTRL}, {"right-alt", KEY_RIGHTALT},
        {"right-meta", KEY_RIGHTMETA}, {"left-ctrl", KEY_LEFTCTRL},
        {"caps-lock", KEY_CAPSLOCK},   {"scroll-lock", KEY_SCROLLLOCK},
        {"menu", KEY_COMPOSE},         {NULL, 0}};
    const struct choice *hotkey = hotkeys;
    json_int_t port = YK_INPUT_TCP_PORT;
    struct yk_id id;

    if (!check_kind(site, why) ||
        !yk_members_check(config, "driver", known, sizeof known / sizeof *known, why) ||
        !parse_computers(settings, json_object_get(config, "computers"), why) ||
        !parse_devices(settings, json_object_get(config, "devices"), why) ||
        !parse_choice(&hotkey, config, "hotkey", hotkeys, why) ||
        !yk_usbip_settings_host(settings->host, config, why) ||
        !yk_member_integer(config, "driver", "port", 1, UINT16_MAX, &port, why)) {
        return false;
    }
    settings->hotkey = hotkey->value;
    settings->hotkey_name = hotkey->name;
    settings->port = (uint16_t)port;
    (void)yk_id_parse(&id, yk_slice_of(site->node_id));
    return settings->computer_count == 0 || yk_video_id(&id).size > 0 ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "driver.computers: node.id \"%s\" names no screen; use the ID of the desk's "
                     "screen followed by \"" YK_INPUT_SUFFIX "\"",
                     site->node_id);
}

bool yk_input_output_settings_parse(struct yk_input_output_settings *settings, const json_t *config,
                                    const struct yk_driver_facts *site, struct yk_refusal *why)
{
    static const char *const known[] = {"type", "output", "controller"};
    static const struct choice outputs[] = {
        {"uinput", YK_INPUT_UINPUT}, {"gadget", YK_INPUT_GADGET}, {NULL, 0}};
    const char *controller = "";
    const struct choice *kind = outputs;

    if (!check_kind(site, why) ||
        !yk_members_check(config, "driver", known, sizeof known / sizeof *known, why) ||
        !parse_choice(&kind, config, "output", outputs, why) ||
        !yk_member_string(config, "driver", "controller", sizeof settings->controller - 1,
                          &controller, why)) {
        return false;
    }
    if (controller[0] != 0 && kind->value != YK_INPUT_GADGET) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "driver.controller: only a gadget has one; remove it, or set "
                         "driver.output to \"gadget\"");
    }
    if (controller[0] == '.' || strchr(controller, '/') != NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "driver.controller: %s is not a name; use one from \"ls /sys/class/udc\"",
                         YK_SHOWN(json_object_get(config, "controller")));
    }
    settings->kind = kind->value;
    strcpy(settings->controller, controller);
    return true;
}

enum yk_fault yk_input_media_read(struct yk_link_endpoint *desk, struct yk_slice json,
                                  struct yk_refusal *why)
{
    struct yk_json index;

    if (!yk_announced_index(&index, json) || yk_json_member(&index, 0, "input_port") == 0) {
        yk_refuse(why, YK_EXIT_CONFIG,
                  "the source is not a desk, but this port uses the input driver; pair the source "
                  "with a USB/IP port");
        return YK_FAULT_WRONG_USB_DRIVER;
    }
    return yk_link_endpoint_read(desk, &index, "input_port", why) ? YK_FAULT_NONE
                                                                  : YK_FAULT_BAD_MEDIA;
}

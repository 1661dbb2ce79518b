#include "control/panels/settings.h"

#include <stdio.h>

#include "base/members.h"
#include "control/core/model/labels.h"
#include "control/core/model/values.h"

static bool read_allow(struct yk_panel_settings *settings, const json_t *list,
                       struct yk_refusal *why)
{
    size_t count = json_array_size(list);

    if (list != NULL && (count == 0 || count > YK_ALLOW_MAX)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s.allow: invalid value %s; list 1 to %d addresses or ranges, such as "
                         "[\"10.0.9.21\", \"10.0.8.0/24\"], or omit it to allow this host only",
                         settings->name, YK_SHOWN(list), YK_ALLOW_MAX);
    }
    for (size_t i = 0; i < count; i++) {
        const json_t *item = json_array_get(list, i);
        char place[YK_JSON_PATH_MAX];

        snprintf(place, sizeof place, "%s.allow[%zu]", settings->name, i);
        if (!yk_subnet_parse(&settings->allow[i],
                             json_is_string(item) ? json_string_value(item) : YK_SHOWN(item), place,
                             why)) {
            return false;
        }
    }
    settings->allow_count = count;
    return true;
}

void yk_panel_settings_follow(struct yk_panel_settings *settings, const json_t *addresses)
{
    settings->allow_count = 0; /* a list that cannot be read admits nobody */
    read_allow(settings, addresses, &(struct yk_refusal){});
}

bool yk_panel_settings_read(struct yk_panel_settings *settings, const json_t *root,
                            const char *name, struct yk_refusal *why)
{
    static const char *const known[] = {"listen", "account", "allow", "read_only", "model"};
    const json_t *object = json_object_get(root, name);
    bool is_videohub = yk_text_is(name, "videohub");
    const char *listen = is_videohub ? "9990" : "9756";
    char slot[YK_JSON_PATH_MAX];

    settings->name = name;
    settings->is_configured = object != nullptr;
    settings->account = YK_PANELS_ACCOUNT;
    settings->site = yk_text_of(json_object_get(root, "site"), "name");
    yk_json_path(slot, name, "listen");
    if (!settings->is_configured) {
        return yk_endpoint_parse(&settings->listen, is_videohub ? "0.0.0.0:9990" : "0.0.0.0:9756",
                                 slot, YK_EXIT_CONFIG, why);
    }
    return yk_members_check(object, name, known, sizeof known / sizeof *known - !is_videohub,
                            why) &&
           yk_member_string(object, name, "listen", YK_NAME_MAX, &listen, why) &&
           yk_endpoint_parse(&settings->listen, listen, slot, YK_EXIT_CONFIG, why) &&
           yk_member_string(object, name, "account", YK_NAME_BYTES_MAX, &settings->account, why) &&
           yk_member_string(object, name, "model", YK_LABEL_SIZE - 1, &settings->model, why) &&
           yk_member_boolean(object, name, "read_only", &settings->is_read_only, why) &&
           read_allow(settings, json_object_get(object, "allow"), why);
}

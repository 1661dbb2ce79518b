#include "control/core/access/name_check.h"

#include "base/name.h"
#include "base/pattern.h"
#include "control/core/access/visibility.h"
#include "control/core/model/edit_summary.h"
#include "control/core/model/name_index.h"
#include "control/core/model/wall_record.h"

#define RECORDS_MAX 256 /* rooms, salvos or accounts */

bool yk_check_name(struct yk_call *call, const char *text, char name[YK_NAME_BYTES_MAX + 1])
{
    const char *problem = yk_name_problem(text);
    size_t size;
    const char *start = yk_name_trim(text, &size);
    json_t *trimmed = json_stringn(start, size);
    bool good = (problem == NULL ||
                 yk_call_refuse_field(call, YK_ERROR_SYNTAX, "name",
                                      "\"%s\" is invalid: %s; choose another", text, problem)) &&
                yk_call_check_text(call, "name", json_string_value(trimmed), YK_NAME_MAX);

    if (good) {
        memcpy(name, start, size);
        name[size] = 0;
    }
    json_decref(trimmed);
    return good;
}

bool yk_check_name_unused(struct yk_call *call, const char *name, const char *own)
{
    const json_t *holders = yk_index_records(call->control, call->table, name);

    for (size_t i = 0; i < json_array_size(holders); i++) {
        const char *holder = json_string_value(json_array_get(holders, i));
        bool is_visible = yk_view_type(&call->rights, call->table, holder) != NULL;

        if (!yk_text_is(holder, own)) {
            return yk_call_refuse(yk_call_about(call, "name"),
                                  own == NULL && !is_visible ? YK_ERROR_FORBIDDEN : YK_ERROR_TWICE,
                                  "the name %s is already in use; choose another",
                                  is_visible ? holder : name);
        }
    }
    return true;
}

bool yk_check_record_count(struct yk_call *call, const char *table, size_t added)
{
    return json_object_size(yk_records(call->control, table)) + added < RECORDS_MAX ||
           yk_call_refuse(call, YK_ERROR_TOO_LARGE, "limit of %d %ss reached; delete one first",
                          RECORDS_MAX, yk_record_noun(table));
}

bool yk_check_new_record(struct yk_call *call)
{
    char name[YK_NAME_BYTES_MAX + 1];

    if (!call->creates && yk_view_type(&call->rights, call->table, call->name) != NULL) {
        return true;
    }
    return yk_check_name(call, call->name, name) && yk_check_name_unused(call, name, NULL) &&
           yk_check_record_count(call, call->table, 0);
}

/* Each room may have its "TV 1": the room's accounts see only their own. */
static bool may_share(const struct yk_device *device, const struct yk_device *other,
                      const char *name)
{
    return device->role == YK_ROLE_CONSUMER && device->room != other->room &&
           !yk_text_is(device->room, other->room) && yk_text_is(name, yk_device_name(other));
}

/* A device that the call replaces does not count: its successor takes over the name. */
static bool check_holders(struct yk_call *call, const struct yk_device *device, const char *name,
                          const json_t *ids)
{
    for (size_t i = 0; i < json_array_size(ids); i++) {
        const char *id = json_string_value(json_array_get(ids, i));
        const struct yk_device *other = yk_device_find(call->control, id);

        if (!yk_text_is(id, yk_device_id(device)) && other->role == device->role &&
            !may_share(device, other, name) &&
            json_object_get(json_object_get(call->changes, "devices"), id) != json_null()) {
            return yk_call_refuse(yk_call_about(call, "name"), YK_ERROR_TWICE,
                                  "the name %s is already in use by %s %s (%s); choose another",
                                  name, yk_role_word(other->role), yk_device_name(other), id);
        }
    }
    return true;
}

static bool check_walls(struct yk_call *call, const struct yk_device *device, const char *name)
{
    const json_t *wall = json_array_get(yk_index_records(call->control, YK_WALLS, name), 0);

    return device->role != YK_ROLE_CONSUMER || wall == NULL ||
           yk_call_refuse(yk_call_about(call, "name"), YK_ERROR_TWICE,
                          "the name %s is already in use by the video wall %s; choose another",
                          name, json_string_value(wall));
}

json_t *yk_check_device_name(struct yk_call *call, const struct yk_device *device, const char *text)
{
    char name[YK_NAME_BYTES_MAX + 1];

    if (yk_text_is(text, yk_text_of(device->settings, "name"))) {
        return json_string(text);
    }
    if (!yk_check_name(call, text, name)) {
        return NULL;
    }
    if (device->role == YK_ROLE_CONSUMER && yk_pattern_is_all(name)) {
        yk_call_refuse_field(call, YK_ERROR_SYNTAX, "name",
                             "\"*\" means all screens; choose another");
        return NULL;
    }
    return yk_text_is(name, yk_device_name(device)) ||
                   (check_walls(call, device, name) &&
                    check_holders(call, device, name, yk_index_device_ids(call->control, name)) &&
                    check_holders(call, device, name, yk_index_device_names(call->control, name)))
               ? json_string(name)
               : NULL;
}

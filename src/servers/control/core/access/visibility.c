#include "control/core/access/visibility.h"

#include "control/core/model/box_nodes.h"
#include "control/core/model/holds.h"
#include "control/core/model/preset_part.h"
#include "control/core/model/record_types.h"
#include "control/core/model/wall_record.h"

static bool is_visible(const struct yk_rights *rights, enum yk_visibility visibility,
                       const char *key, const json_t *record)
{
    switch (visibility) {
    case YK_VISIBLE_ALWAYS:
        return true;
    case YK_VISIBLE_WITH_DEVICE:
        return yk_sees_device(rights, yk_device_find(rights->control, key)) ||
               yk_manages_content(rights, key);
    case YK_VISIBLE_WITH_ROOM:
        return yk_has_room(rights, key);
    case YK_VISIBLE_WITH_LINES:
        return yk_sees_preset(rights, record);
    case YK_VISIBLE_WITH_PRESET:
        return yk_sees_schedule(rights, record) || yk_sees_schedule_in_part(rights, record);
    case YK_VISIBLE_WITH_SCREENS:
        return yk_sees_wall(rights, record);
    case YK_VISIBLE_TO_ADMINS:
        return yk_is_site_admin(rights);
    case YK_VISIBLE_TO_OWNER:
        return yk_is_site_admin(rights) || yk_text_is(key, rights->account);
    case YK_VISIBLE_NEVER:
        break;
    }
    return false;
}

const char *yk_view_type(const struct yk_rights *rights, const char *table, const char *key)
{
    const struct yk_record_type *type = yk_record_type_of(table);
    const struct yk_device *device = type->is_device ? yk_device_find(rights->control, key) : NULL;
    const json_t *record = type->view == YK_VIEW_AS_LOCK ? yk_lock_on(rights->control, key)
                                                         : yk_record(rights->control, table, key);

    if ((device == NULL && record == NULL) || !is_visible(rights, type->visibility, key, record)) {
        return NULL;
    }
    return device != NULL ? yk_role_word(device->role) : type->name;
}

/* A source that was removed may have been another room's. */
json_t *yk_result_for(const struct yk_rights *rights, json_t *result)
{
    const json_t *set = json_object_get(result, "set"),
                 *verdict = json_object_get(result, "verdict");
    const char *id = set != nullptr ? yk_text_of(set, "fallback") : yk_text_of(result, "source");
    const char *outcome = yk_text_of(result, "outcome"), *text = nullptr;
    bool is_hidden = id != nullptr && !yk_sees_device(rights, yk_device_find(rights->control, id));
    bool has_failed = yk_text_is(outcome, "error");

    if (is_hidden && yk_text_is(yk_text_of(verdict, "node"), id)) {
        text = yk_text_of(verdict, "detail");
    } else if (is_hidden && yk_text_is(outcome, "refused") &&
               !yk_text_is(yk_text_of(result, "reason"), "unknown")) {
        text = "cannot be switched to this source";
    } else if (rights->rooms != nullptr && (has_failed || yk_text_is(outcome, "pending"))) {
        text =
            verdict != nullptr
                ? yk_text_of(verdict, "detail")
                : yk_fault_info(has_failed ? YK_FAULT_DRIVER_FAILED : YK_FAULT_NOT_READY)->detail;
    } else {
        return json_incref(result);
    }
    result = json_copy(result);
    json_object_set_new(result, "text", yk_text_value(text));
    return result;
}

#include "control/core/access/visibility.h"

#include "control/core/model/box_nodes.h"
#include "control/core/model/preset_part.h"
#include "control/core/model/record_types.h"
#include "control/core/model/wall_record.h"
#include "diagnosis/label.h"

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
    const json_t *record = yk_record(rights->control, table, key);

    if ((device == NULL && record == NULL) || !is_visible(rights, type->visibility, key, record)) {
        return NULL;
    }
    return device != NULL ? yk_role_word(device->role) : type->name;
}

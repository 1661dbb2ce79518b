#include "control/core/model/holds.h"

json_t *yk_hold_any(const struct yk_control *control)
{
    return json_object_iter_value(json_object_iter(yk_records(control, YK_HOLDS)));
}

bool yk_is_taking_over(const struct yk_control *control, const char *preset)
{
    return yk_text_is(yk_text_of(yk_hold_any(control), "by"), preset);
}

json_t *yk_hold_on(const struct yk_control *control, const char *id)
{
    json_t *hold = yk_record(control, YK_HOLDS, id);
    const struct yk_device *device = hold != nullptr ? yk_device_find(control, id) : nullptr;

    if (device == nullptr || device->role != YK_ROLE_CONSUMER || device->kind != YK_KIND_HDMI) {
        return nullptr;
    }
    return hold;
}

json_t *yk_lock_on(const struct yk_control *control, const char *id)
{
    json_t *hold = yk_hold_on(control, id);

    return hold != nullptr ? hold : yk_record(control, "locks", id);
}

struct yk_position yk_hold_way_back(const json_t *hold)
{
    return yk_position_read(json_array_get(json_object_get(hold, "lines"), 1));
}

void yk_hold_changed(struct yk_control *control, const char *id)
{
    yk_record_save(control, YK_HOLDS, id);
    yk_record_show(control, "locks", id);
}

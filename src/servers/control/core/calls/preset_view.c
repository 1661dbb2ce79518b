#include "control/core/calls/preset_view.h"

#include "control/core/model/holds.h"
#include "control/core/model/preset_part.h"
#include "control/core/model/preset_walk.h"
#include "control/core/switching/preset_match.h"
#include "control/core/switching/setting_lines.h"

json_t *yk_preset_view(const struct yk_rights *rights, const char *name)
{
    json_t *preset = yk_record(rights->control, "salvos", name);
    json_t *view = json_copy(preset);
    json_t *lines = yk_preset_lines(rights, preset);
    json_t *channels = yk_preset_channels(rights, preset, lines);

    json_object_set(view, "by_room", json_boolean(yk_flag_of(preset, "by_room")));
    json_object_set(view, "takeover", json_boolean(yk_flag_of(preset, "takeover")));
    json_object_set(view, "holds", json_boolean(yk_is_taking_over(rights->control, name)));
    json_object_set(view, "active", json_boolean(yk_preset_is_active(rights, lines, channels)));
    json_object_set_new(view, "lines", lines);
    json_object_set_new(view, "channels", channels);
    if ((yk_preset_keys(view) & YK_RECORDED_SETTINGS) != 0) {
        json_object_set(view, "has_recorded_settings", json_true());
    }
    return view;
}

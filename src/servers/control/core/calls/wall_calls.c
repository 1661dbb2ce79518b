#include "control/core/calls/wall_calls.h"

#include <strings.h>

#include "base/pattern.h"
#include "control/core/access/name_check.h"
#include "control/core/access/names.h"
#include "control/core/calls/handlers.h"
#include "control/core/model/box_nodes.h"
#include "control/core/model/hosts.h"
#include "control/core/model/name_index.h"
#include "control/core/switching/wall_presets.h"
#include "control/core/switching/wall_states.h"
#include "control/core/switching/walls.h"

/* ---- the name */

static bool check_holders(struct yk_call *call, const char *name, const json_t *ids)
{
    for (size_t i = 0; i < json_array_size(ids); i++) {
        const struct yk_device *device =
            yk_device_find(call->control, json_string_value(json_array_get(ids, i)));

        if (device->role != YK_ROLE_CONSUMER) {
            continue;
        }
        yk_call_about(call, "name");
        return yk_sees_device(&call->rights, device)
                   ? yk_call_refuse(call, YK_ERROR_TWICE,
                                    "the name %s is already in use by screen %s (%s); choose "
                                    "another",
                                    name, yk_device_name(device), yk_device_id(device))
                   : yk_call_refuse(call, YK_ERROR_TWICE,
                                    "the name %s is already in use; choose another", name);
    }
    return true;
}

/* A wall's name must not be a word that selects something else. */
static bool check_wall_name(struct yk_call *call, const char *name)
{
    if (yk_pattern_has_wildcard(name) || yk_room_in(name) != NULL ||
        strncasecmp(name, YK_WALL_PREFIX, strlen(YK_WALL_PREFIX)) == 0) {
        return yk_call_refuse_field(call, YK_ERROR_SYNTAX, "name",
                                    "\"%s\" is invalid: a wall's name cannot contain *, ? or [, or "
                                    "start with room: or wall:; choose another",
                                    name);
    }
    if (name[strspn(name, "0123456789")] == 0) {
        return yk_call_refuse_field(call, YK_ERROR_SYNTAX, "name",
                                    "\"%s\" is invalid: on a panel, a number selects a screen; add "
                                    "a word, such as \"Wall %s\"",
                                    name, name);
    }
    return check_holders(call, name, yk_index_device_ids(call->control, name)) &&
           check_holders(call, name, yk_index_device_names(call->control, name)) &&
           check_holders(call, name, yk_index_device_aliases(call->control, name));
}

/* ---- layout and screens */

static bool check_free(struct yk_call *call, const struct yk_device *screen)
{
    const char *name = NULL;
    json_t *other = NULL;

    json_object_foreach (yk_records(call->control, YK_WALLS), name, other) {
        if (!yk_text_is(name, call->name) &&
            yk_tile_is_set(yk_wall_tile_of(other, yk_device_id(screen)))) {
            return yk_sees_wall(&call->rights, other)
                       ? yk_call_refuse(call, YK_ERROR_WALL,
                                        "%s is already part of the video wall %s; edit or delete "
                                        "that wall first",
                                        yk_device_name(screen), name)
                       : yk_call_refuse(call, YK_ERROR_WALL,
                                        "%s is already part of another video wall; ask an admin",
                                        yk_device_name(screen));
        }
    }
    return true;
}

static bool check_screen(struct yk_call *call, const struct yk_device *screen)
{
    const char *misfit = yk_is_removed(call->control, yk_device_id(screen))
                             ? "was removed from its host; choose another screen"
                         : yk_box_lacks_tv(call->control, yk_device_id(screen))
                             ? "is a box without a TV; choose another screen"
                             : yk_wall_misfit(call->control, screen);

    return misfit != NULL
               ? yk_call_refuse(call, YK_ERROR_WALL, "%s: %s", yk_device_name(screen), misfit)
               : check_free(call, screen);
}

static bool set_layout(struct yk_call *call, json_t *wall)
{
    unsigned rows = 0, columns = 0;

    return yk_check_layout(call, "layout", &rows, &columns) &&
           json_object_update_new(
               wall, json_pack("{s:i, s:i}", "rows", (int)rows, "columns", (int)columns)) == 0;
}

static bool set_screens(struct yk_call *call, json_t *wall)
{
    json_t *screens = yk_call_screens(call, json_object_get(call->body, "screens"), YK_KIND_HDMI);
    json_t *ids = json_array(), *value = NULL;
    bool good = screens != NULL;
    const char *id = NULL;

    json_object_foreach (screens, id, value) {
        good = good && check_screen(call, yk_device_find(call->control, id));
        json_array_append_new(ids, json_string(id));
    }
    json_object_set_new(wall, "screens", ids);
    json_decref(screens);
    return good;
}

/* Members that the body omits keep their values. */
static bool set_shape(struct yk_call *call, json_t *wall)
{
    bool has_layout = json_object_get(call->body, "layout") != NULL,
         has_screens = json_object_get(call->body, "screens") != NULL;
    size_t count = 0;

    if (json_object_size(wall) == 0 && (!has_layout || !has_screens)) {
        return yk_call_refuse(call, YK_ERROR_SYNTAX,
                              "%s: a new video wall requires \"layout\", such as \"2x2\", and "
                              "\"screens\"",
                              call->name);
    }
    if ((has_layout && !set_layout(call, wall)) || (has_screens && !set_screens(call, wall))) {
        return false;
    }
    count = json_array_size(json_object_get(wall, "screens"));
    return count == yk_wall_cells(wall) ||
           yk_call_refuse_field(call, YK_ERROR_SYNTAX, "screens",
                                "a %dx%d video wall needs %u different screens, but got %zu",
                                (int)yk_integer_of(wall, "rows"),
                                (int)yk_integer_of(wall, "columns"), yk_wall_cells(wall), count);
}

/* ---- the calls */

static void answer_wall(struct yk_call *call, json_t *result)
{
    yk_walls_review(call->control);
    yk_answer_record(call, result);
}

void yk_put_wall(struct yk_call *call)
{
    const json_t *before = yk_record(call->control, YK_WALLS, call->name);
    json_t *wall = yk_call_edit(call, YK_WALLS, call->name);
    const char *name = yk_text_of(call->body, "name");
    bool is_renamed = name != NULL && !yk_text_is(name, call->name);

    if ((is_renamed && !yk_check_record(call)) || !yk_check_new_record(call) ||
        !set_shape(call, wall) || !yk_rename(call) ||
        ((before == NULL || is_renamed) && !check_wall_name(call, call->name))) {
        return;
    }
    if (before != NULL && !json_equal(before, wall) &&
        !yk_presets_follow_wall(call, before, wall)) {
        return;
    }

    size_t presets = json_object_size(json_object_get(call->changes, "salvos"));

    yk_keep_edit(call);
    if (presets > 0) {
        json_object_set_new(call->row, "text",
                            json_sprintf("%s, %zu preset%s", yk_text_of(call->row, "text"), presets,
                                         presets == 1 ? "" : "s"));
    }
    call->then = answer_wall;
}

void yk_delete_wall(struct yk_call *call)
{
    if (yk_check_record(call)) {
        yk_call_put(call, YK_WALLS, call->name, NULL);
        yk_keep_edit(call);
    }
}

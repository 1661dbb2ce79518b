#include "control/core/schedules/lost_screens.h"

#include "control/core/model/preset_walk.h"

/* The owner's rights before and after an edit. */
struct search {
    struct yk_rights before, after;
    const json_t *stored;
    json_t *lost;
};

static bool has_screen(const struct yk_rights *rights, const struct yk_device *screen)
{
    return rights->rank != YK_RANK_NONE && yk_sees_device(rights, screen);
}

static bool add_if_lost(const struct yk_preset_target *target, void *context)
{
    struct search *search = context;
    const char *id = yk_device_id(target->screen);

    if ((yk_flag_of(search->stored, id) || has_screen(&search->before, target->screen)) &&
        !has_screen(&search->after, target->screen)) {
        json_object_set(search->lost, id, json_true());
    }
    return true;
}

/* Returns a new object {SCREEN: true}. */
static json_t *find_lost(const json_t *record, struct yk_rights before, struct yk_rights after)
{
    struct yk_rights all = yk_rights_of(before.control, YK_CONTROL_ROOT);
    const json_t *preset = yk_record(before.control, "salvos", yk_text_of(record, "salvo"));
    struct search search = {before, after, json_object_get(record, YK_LOST_SCREENS), json_object()};

    yk_preset_walk(&all, json_object_get(preset, "lines"), add_if_lost, &search);
    return search.lost;
}

void yk_lost_screens_record(struct yk_call *call, const char *owner, const json_t *account)
{
    struct yk_rights before = yk_rights_of(call->control, owner), after = before;
    const char *name = NULL;
    json_t *record = NULL;

    after.rank = yk_rank_from(yk_text_of(account, "role"));
    after.rooms = json_object_get(account, "rooms");
    json_object_foreach (yk_records(call->control, YK_SCHEDULES), name, record) {
        if (yk_text_is(yk_text_of(record, "owner"), owner)) {
            json_t *edited = yk_call_edit(call, YK_SCHEDULES, name);
            json_t *lost = find_lost(record, before, after);

            json_object_del(edited, "deleted_room");
            if (yk_text_is(call->table, "rooms") &&
                (json_object_size(lost) > 0 || json_array_size(after.rooms) == 0)) {
                json_object_set_new(edited, "deleted_room", json_string(call->name));
            }
            json_object_set_new(edited, YK_LOST_SCREENS, lost);
        }
    }
}

const char *yk_lost_room(const struct yk_control *control, const struct yk_schedule *schedule)
{
    const json_t *record = yk_record(control, YK_SCHEDULES, schedule->name);

    return json_object_get(record, YK_LOST_SCREENS) != nullptr ? yk_text_of(record, "deleted_room")
                                                               : nullptr;
}

void yk_lost_screens_hand_over(struct yk_call *call, const char *gone, const char *successor)
{
    const char *name = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(call->control, YK_SCHEDULES), name, record) {
        if (yk_flag_of(json_object_get(record, YK_LOST_SCREENS), gone)) {
            json_object_set(yk_object_in(yk_call_edit(call, YK_SCHEDULES, name), YK_LOST_SCREENS),
                            successor, json_true());
        }
    }
}

size_t yk_lost_screens_find(struct yk_control *control, const struct yk_schedule *schedule,
                            json_t *screens)
{
    const json_t *record = yk_record(control, YK_SCHEDULES, schedule->name);

    if (json_object_size(json_object_get(record, YK_LOST_SCREENS)) == 0) {
        return 0;
    }

    struct yk_rights owner = yk_rights_of(control, schedule->owner);
    json_t *lost = find_lost(record, owner, owner);
    size_t count = json_object_size(lost);

    json_object_update_new(screens, lost);
    return count;
}

#include "control/core/switching/tuning.h"

#include "control/core/model/box_nodes.h"
#include "control/core/model/device_status.h"
#include "control/core/model/holds.h"
#include "control/core/switching/goal.h"
#include "core/wire/times.h"

#define OTHER_ROOM "also shown in another room; ask somebody who has all rooms"
#define LATE_MAX (60 * YK_SECOND) /* runs that are due together wait for each other */

/* `pairing` is the screen's line in the same request, or NULL. */
static bool shows(const struct yk_control *control, const struct yk_device *screen,
                  const struct yk_switch_line *pairing, const struct yk_id *source)
{
    if (screen->role != YK_ROLE_CONSUMER || yk_is_left_out(control, yk_device_id(screen))) {
        return false;
    }
    /* An undo leaves a screen alone that somebody has switched since. */
    if (pairing != NULL && pairing->result == YK_RESULT_OPEN &&
        (pairing->of->undoes == 0 || !yk_is_switched_since(pairing->of, screen))) {
        return yk_id_equal(&pairing->wanted.source, source);
    }
    return yk_id_equal(&yk_route_goal(control, screen)->source, source) ||
           yk_id_equal(yk_device_fallback(control, screen), source);
}

bool yk_is_watching(const struct yk_control *control, const struct yk_device *screen,
                    const struct yk_device *source)
{
    return screen != NULL && shows(control, screen, NULL, &source->entry.id);
}

json_t *yk_watchers(const struct yk_rights *rights, const char *id, const json_t *among)
{
    const struct yk_device *source = yk_device_find(rights->control, id);

    if (source == NULL || source->role != YK_ROLE_PRODUCER || !yk_sees_device(rights, source)) {
        return NULL;
    }

    json_t *screens = json_array();

    for (struct yk_device **at = yk_devices_in_order(rights->control); *at != NULL; at++) {
        if ((among == NULL || json_object_get(among, yk_device_id(*at)) != NULL) &&
            yk_is_watching(rights->control, *at, source) && yk_sees_device(rights, *at)) {
            json_array_append_new(screens, json_string(yk_device_id(*at)));
        }
    }
    return screens;
}

bool yk_tuner_has(const struct yk_control *control, const struct yk_device *source,
                  const char *channel)
{
    const struct yk_tuned *tuned = &source->traits.tuned;

    return yk_device_is_live(control, source) && !yk_device_is_tuning(control, source) &&
           tuned->result != YK_TUNE_TUNING && !tuned->is_standby &&
           yk_text_is(channel, tuned->channel.text);
}

/* The pairings of `request`, which may be NULL, count as done. */
static json_t *list_screens(struct yk_control *control, const struct yk_switch *request,
                            const struct yk_id *source)
{
    json_t *screens = json_array();

    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        if (shows(control, *at, request != NULL ? yk_switch_find(request, *at) : NULL, source)) {
            json_array_append_new(screens, json_string(yk_device_id(*at)));
        }
    }
    return screens;
}

/* `request` may be NULL. */
static const struct yk_device *first_locked(const struct yk_control *control, const json_t *screens,
                                            const json_t *who, const struct yk_switch *request)
{
    for (size_t i = 0; i < json_array_size(screens); i++) {
        const struct yk_device *screen =
            yk_device_find(control, json_string_value(json_array_get(screens, i)));

        if (yk_lock_against(control, screen, who) != NULL &&
            !yk_switch_takes_over(request, screen)) {
            return screen;
        }
    }
    return NULL;
}

/* Returns the new members of a refusal. */
static json_t *describe_lock(const struct yk_control *control, const struct yk_device *locked)
{
    const json_t *lock = yk_lock_on(control, yk_device_id(locked));
    json_t *text = yk_lock_text(control, lock);
    json_t *members = json_pack(
        "{s:o}", "text", json_sprintf("%s is %s", yk_device_name(locked), json_string_value(text)));

    json_object_update_new(members, yk_lock_view(control, lock));
    json_object_set_new(members, "holder", json_string(yk_device_id(locked)));
    json_decref(text);
    return members;
}

json_t *yk_screens_on(struct yk_control *control, const struct yk_id *source)
{
    return list_screens(control, NULL, source);
}

struct yk_watchers yk_watchers_of(const struct yk_call *call, const struct yk_device *source)
{
    json_t *screens = yk_screens_on(call->control, &source->entry.id);
    const struct yk_device *locked = first_locked(call->control, screens, call->who, nullptr);
    bool sees_all = yk_sees_all(&call->rights, screens);

    json_decref(screens);
    if (!sees_all) {
        return (struct yk_watchers){YK_WATCHERS_OTHER_ROOM, source};
    }
    return (struct yk_watchers){locked != NULL ? YK_WATCHERS_LOCKED : YK_WATCHERS_ALLOW, locked};
}

bool yk_check_watchers(struct yk_call *call, struct yk_watchers watchers)
{
    if (watchers.verdict == YK_WATCHERS_OTHER_ROOM) {
        return yk_call_refuse(call, YK_ERROR_FORBIDDEN, "%s is " OTHER_ROOM,
                              yk_device_name(watchers.device));
    }
    return watchers.verdict == YK_WATCHERS_ALLOW ||
           yk_call_refuse_with(call, YK_ERROR_LOCKED,
                               describe_lock(call->control, watchers.device));
}

const struct yk_device *yk_tuning_list_screens(struct yk_switch_line *line, const json_t *who)
{
    line->set->screens = list_screens(line->of->control, line->of, &line->screen);
    return first_locked(line->of->control, line->set->screens, who, line->of);
}

/* After the scheduled time, somebody may have used the remote control unseen. */
static bool is_late(const struct yk_switch *request)
{
    const struct yk_control *control = request->control;
    json_int_t late_ms = yk_control_wall_ms(control) - request->as_of_ms;
    yk_time listened = control->now + YK_LISTEN_TIME - control->heard_at;

    return request->as_of_ms != 0 && late_ms > 0 &&
           yk_time_of_ms((uint64_t)late_ms) > yk_earlier(listened, LATE_MAX);
}

void yk_tuning_admit(struct yk_switch_line *line, const struct yk_rights *rights)
{
    const struct yk_device *source = yk_device_find(rights->control, line->screen.text);
    const struct yk_device *locked = yk_tuning_list_screens(line, line->of->row);

    if (!yk_sees_all(rights, line->set->screens)) {
        yk_switch_decide(line, YK_RESULT_FORBIDDEN, NULL, json_string(OTHER_ROOM));
    } else if (is_late(line->of)) {
        yk_switch_decide(line, YK_RESULT_SKIPPED, YK_TUNING_LATE,
                         json_string("a late run changes no channel"));
    } else if (locked != NULL && !line->of->passes_locks) {
        yk_switch_decide(line, YK_RESULT_LOCKED, NULL, NULL);
        line->more = describe_lock(rights->control, locked);
    }
    /* A line that may go is sent all the same, because the report can be 10 s old. */
    if (line->result != YK_RESULT_OPEN && !source->traits.tuned.is_assumed &&
        yk_tuner_has(rights->control, source, line->set->values.tv_channel.text)) {
        line->set->earlier = line->set->values;
        line->set->has_earlier = !line->of->is_dry;
        yk_switch_decide(line, line->of->is_dry ? YK_RESULT_ACTIVE : YK_RESULT_SAVED, NULL, NULL);
    }
}

bool yk_is_concerned(const struct yk_rights *rights, const char *room,
                     const struct yk_device *device)
{
    if (!yk_sees_device(rights, device)) {
        return false;
    }
    if (device->role == YK_ROLE_CONSUMER || (rights->rooms == NULL && room == NULL)) {
        return room == NULL || yk_text_is(room, device->room);
    }
    for (struct yk_device **at = yk_devices_in_order(rights->control); *at != NULL; at++) {
        if (shows(rights->control, *at, NULL, &device->entry.id) &&
            yk_is_concerned(rights, room, *at)) {
            return true;
        }
    }
    return false;
}

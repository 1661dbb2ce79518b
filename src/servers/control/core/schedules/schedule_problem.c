#include "control/core/schedules/schedule_problem.h"

#include "control/core/schedules/lost_screens.h"
#include "control/core/schedules/scheduler_state.h"

#define NOTE_NAMES_MAX 4

/* Only an account with all rooms gets an example. */
static json_t *describe_loss(const struct yk_rights *rights, const struct yk_schedule *schedule)
{
    json_t *lost = json_object(), *text = NULL;

    if (yk_lost_screens_find(rights->control, schedule, lost) > 0) {
        const struct yk_device *first =
            yk_device_find(rights->control, json_object_iter_key(json_object_iter(lost)));
        char example[YK_REFUSAL_MAX] = "";

        if (rights->rooms == NULL) {
            yk_append(example, sizeof example, "", ", such as %s in %s", yk_device_name(first),
                      first->room != NULL ? first->room : "no room");
        }
        text = json_sprintf("its owner %s no longer has access to some of its screens%s; %s",
                            schedule->owner, example, YK_LOST_SCREENS_REMEDY);
    }
    json_decref(lost);
    return text;
}

/* The flaw can name anything in the owner's rooms. */
static json_t *describe_flaw(const struct yk_rights *rights, const struct yk_schedule *schedule)
{
    const char *flaw = yk_timetable_recent_flaw(
        rights->control, yk_scheduler_entry(rights->control, schedule->name));

    if (flaw == NULL) {
        return NULL;
    }
    return rights->rooms == NULL || yk_text_is(rights->account, schedule->owner)
               ? json_sprintf("preset %s cannot run completely (%s); edit the preset",
                              schedule->salvo, flaw)
               : json_sprintf("preset %s cannot run completely; ask an operator of all rooms",
                              schedule->salvo);
}

json_t *yk_schedule_problem(const struct yk_rights *rights, const struct yk_schedule *schedule)
{
    struct yk_control *control = rights->control;
    const struct yk_zone *zone = yk_scheduler_zone(control);
    yk_local_time next = yk_schedule_next(control, schedule);
    json_int_t wall_ms = yk_control_wall_ms(control);

    if (next == YK_LOCAL_NEVER) {
        return NULL;
    }
    if (zone->count == 0) {
        char text[YK_REFUSAL_MAX];

        snprintf(text, sizeof text, "unknown time zone %s; correct %s, or install tzdata",
                 zone->name,
                 yk_text_of(control->site, "time_zone") != NULL
                     ? "site.time_zone"
                     : "it in Settings > Site or the server's TZ");
        return yk_text_value(text);
    }
    if (schedule->from_ms > wall_ms + 60 * YK_MINUTE_MS) {
        return json_sprintf("the server's clock is earlier than when this was saved (%s); set the "
                            "clock or, if it is right, save the schedule again",
                            YK_LOCAL_TEXT(yk_zone_reached(zone, schedule->from_ms)));
    }

    json_t *obstacle = yk_schedule_obstacle(control, schedule);

    if (obstacle == NULL && yk_zone_instant(zone, next) <= wall_ms) {
        obstacle = json_string(yk_scheduler_delay(control));
    }
    obstacle = obstacle != NULL ? obstacle : describe_loss(rights, schedule);
    return obstacle != NULL ? obstacle : describe_flaw(rights, schedule);
}

json_t *yk_schedules_note(const struct yk_rights *rights)
{
    char text[YK_REFUSAL_MAX] = "";
    const char *name = NULL;
    json_t *record = NULL;
    size_t count = 0;

    json_object_foreach (yk_records(rights->control, YK_SCHEDULES), name, record) {
        struct yk_schedule schedule = yk_schedule_read(rights->control, name);
        json_t *problem =
            yk_may_edit_schedule(rights, record) ? yk_schedule_problem(rights, &schedule) : NULL;

        if (problem != NULL && ++count == 1) {
            yk_append(text, sizeof text, "", "schedule %s: %s", name, json_string_value(problem));
        } else if (problem != NULL && count <= NOTE_NAMES_MAX) {
            yk_append(text, sizeof text, count == 2 ? "; also check " : ", ", "%s", name);
        }
        json_decref(problem);
    }
    if (count > NOTE_NAMES_MAX) {
        yk_append(text, sizeof text, " ", "and %zu more", count - NOTE_NAMES_MAX);
    }
    return count > 0 ? yk_text_value(text) : NULL;
}

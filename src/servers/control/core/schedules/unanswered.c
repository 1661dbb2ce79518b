#include "control/core/schedules/unanswered.h"

#include "control/core/model/hosts.h"

static json_t *progress_of(const struct yk_control *control, const json_t *schedule)
{
    return yk_record(control, YK_SCHEDULE_RUNS, YK_KEY_OF(yk_integer_of(schedule, "serial")));
}

static bool is_listed(const struct yk_control *control, const char *screen)
{
    const char *name = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(control, YK_SCHEDULES), name, record) {
        if (json_object_get(json_object_get(progress_of(control, record), YK_UNANSWERED), screen) !=
            NULL) {
            return true;
        }
    }
    return false;
}

/* A command that the server has given up after a day was not confirmed either. */
static bool lacks_command(const struct yk_control *control, const struct yk_device *screen)
{
    const struct yk_setting_state *state = &screen->setting_state;
    yk_time until =
        state->asked_until > screen->asked.until ? state->asked_until : screen->asked.until;

    return state->asked != 0 || yk_is_asked(control, &screen->asked) ||
           (until != 0 && until <= control->now);
}

void yk_unanswered_add(const struct yk_control *control, json_t *progress, json_t *screens,
                       json_t *request)
{
    json_t *due = json_object_get(json_object_get(progress, "last"), "due_local"), *value = NULL;
    const char *id = NULL;

    json_object_foreach (screens, id, value) {
        const struct yk_device *screen = yk_device_find(control, id);

        if (screen != NULL && screen->role == YK_ROLE_CONSUMER &&
            yk_device_is_live(control, screen) && !is_listed(control, id)) {
            json_object_set_new(yk_object_in(progress, YK_UNANSWERED), id,
                                json_pack("{s:O, s:O*}", "request", request, "due_local", due));
        }
    }
}

void yk_unanswered_review(struct yk_control *control, const char *schedule)
{
    const json_t *record = yk_record(control, YK_SCHEDULES, schedule);
    json_t *progress = progress_of(control, record), *run = NULL;
    json_t *screens = json_object_get(progress, YK_UNANSWERED);
    size_t before = json_object_size(screens);
    const char *id = NULL;
    void *next = NULL;

    json_object_foreach_safe (screens, next, id, run) {
        const struct yk_device *screen = yk_device_find(control, id);

        if (screen == NULL || yk_is_removed(control, id) || !lacks_command(control, screen) ||
            !yk_schedule_read(control, schedule).is_enabled) {
            json_object_del(screens, id);
        }
    }
    if (json_object_size(screens) == before) {
        return;
    }
    if (json_object_size(screens) == 0) {
        json_object_del(progress, YK_UNANSWERED);
        if (json_object_get(progress, "incomplete") == NULL &&
            json_object_size(json_object_get(progress, "channels")) == 0) {
            json_object_set(json_object_get(progress, "last"), "incomplete", json_false());
        }
    }
    yk_record_save(control, YK_SCHEDULE_RUNS, YK_KEY_OF(yk_integer_of(record, "serial")));
    yk_record_show(control, YK_SCHEDULES, schedule);
}

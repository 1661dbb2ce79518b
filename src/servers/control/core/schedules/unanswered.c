#include "control/core/schedules/unanswered.h"

#include "control/core/model/hosts.h"

static json_t *progress_of(const struct yk_control *control, const json_t *schedule)
{
    return yk_record(control, YK_SCHEDULE_RUNS, YK_KEY_OF(yk_integer_of(schedule, "serial")));
}

void yk_unanswered_expect(json_t *progress, yk_local_time due, const struct yk_switch *request)
{
    const struct yk_control *control = request->control;
    json_t *listed = json_object(), *record = NULL;
    const char *name = NULL;

    json_object_foreach (yk_records(control, YK_SCHEDULES), name, record) {
        json_object_update(listed, json_object_get(progress_of(control, record), YK_UNANSWERED));
    }
    for (const struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        if ((line->result == YK_RESULT_OPEN || line->result == YK_RESULT_WAITING) &&
            json_object_get(listed, line->screen.text) == NULL &&
            yk_device_find(control, line->screen.text)->role == YK_ROLE_CONSUMER) {
            json_object_set_new(yk_object_in(progress, YK_UNANSWERED), line->screen.text,
                                json_pack("{s:I, s:s}", "request", request->request, "due_local",
                                          YK_LOCAL_TEXT(due)));
        }
    }
    json_decref(listed);
}

/* The server gives up power after a day, and so it does a switch for an online screen. Such a screen
 * stays listed until it confirms a newer command. After a restart, nothing is known about the old. */
static bool is_unanswered(const struct yk_control *control, const struct yk_device *screen)
{
    const struct yk_setting_state *state = &screen->setting_state;
    yk_time until =
        state->power_until > screen->asked.until ? state->power_until : screen->asked.until;
    yk_time answered_at =
        state->saved_at > screen->confirmed_at ? state->saved_at : screen->confirmed_at;
    bool is_given_up = until > control->open_at && until <= control->now &&
                       answered_at + YK_INTENT_CACHE_TTL < until;

    return state->asked != 0 || yk_is_asked(control, &screen->asked) ||
           (is_given_up && yk_device_is_live(control, screen));
}

bool yk_unanswered_review(struct yk_control *control, const char *schedule)
{
    const json_t *record = yk_record(control, YK_SCHEDULES, schedule);
    json_t *progress = progress_of(control, record), *run = NULL;
    json_t *screens = json_object_get(progress, YK_UNANSWERED);
    size_t before = json_object_size(screens);
    bool is_enabled = before > 0 && yk_schedule_read(control, schedule).is_enabled;
    bool has_online = false;
    const char *id = NULL;
    void *next = NULL;

    json_object_foreach_safe (screens, next, id, run) {
        const struct yk_device *screen = yk_device_find(control, id);

        if (is_enabled && screen != NULL && !yk_is_removed(control, id) &&
            is_unanswered(control, screen)) {
            has_online |= yk_device_is_live(control, screen);
        } else {
            json_object_del(screens, id);
        }
    }
    if (json_object_size(screens) < before) {
        if (!has_online && json_object_get(progress, "incomplete") == NULL &&
            json_object_size(json_object_get(progress, "channels")) == 0) {
            json_object_set(json_object_get(progress, "last"), "incomplete", json_false());
        }
        yk_record_save(control, YK_SCHEDULE_RUNS, YK_KEY_OF(yk_integer_of(record, "serial")));
        yk_record_show(control, YK_SCHEDULES, schedule);
    }
    return has_online;
}

#include "control/core/schedules/lock_waits.h"

#include "control/core/model/holds.h"
#include "control/core/schedules/scheduler_state.h"
#include "control/core/schedules/upcoming.h"
#include "control/core/switching/goal.h"
#include "control/core/switching/later_runs.h"
#include "control/core/switching/tuning.h"

static constexpr json_int_t TALK_STEP_MS = 10000;

/* In Unix ms; 0: the screen is not locked. */
static json_int_t lock_end(const struct yk_control *control, const char *screen)
{
    return yk_integer_of(yk_lock_on(control, screen), "until_ms");
}

/* The device whose lock has stopped the line, or NULL. The end of a lock tunes nothing, and moves no
 * follower. */
static const char *find_lock(const struct yk_switch_line *line)
{
    const char *holder = yk_text_of(line->more, "holder"); /* of a USB source */

    if (line->result != YK_RESULT_LOCKED || yk_is_tuning(line) || line->is_follower) {
        return nullptr;
    }
    return holder != nullptr ? holder : line->screen.text;
}

/* Returns a new object {WALL: the screen with its longest lock}. */
static json_t *find_wall_locks(const struct yk_switch *request)
{
    json_t *walls = json_object();

    for (const struct yk_switch_line *line = request->lines; line != nullptr; line = line->next) {
        const char *lock = find_lock(line), *longest = yk_text_of(walls, YK_KEY_OF(line->wall));

        if (line->wall != 0 &&
            lock_end(request->control, lock) > lock_end(request->control, longest)) {
            json_object_set_new(walls, YK_KEY_OF(line->wall), json_string(lock));
        }
    }
    return walls;
}

void yk_lock_waits_add(struct yk_control *control, json_int_t serial, const struct yk_due_run *run,
                       const struct yk_switch *request)
{
    json_t *walls = find_wall_locks(request), *waits = json_object();

    for (const struct yk_switch_line *line = request->lines; line != nullptr; line = line->next) {
        const char *lock =
            line->wall != 0 ? yk_text_of(walls, YK_KEY_OF(line->wall)) : find_lock(line);

        if (lock != nullptr && !yk_text_is(line->reason, YK_DEFERRED) &&
            (line->wall != 0 || json_object_get(waits, line->screen.text) == nullptr)) {
            json_object_set_new(waits, line->screen.text,
                                yk_deferral_write(&(struct yk_deferral){
                                    .delay_ms = 1, .asked_ms = run->asked_ms, .lock = lock}));
        }
    }
    if (json_object_size(waits) > 0) {
        json_t *runs = yk_object_in(yk_records(control, YK_DEFERRALS), YK_KEY_OF(serial));

        json_object_update(yk_object_in(runs, YK_KEY_OF(run->due)), waits);
        yk_record_save(control, YK_DEFERRALS, YK_KEY_OF(serial));
        yk_lock_waits_follow(control, serial);
    }
    json_decref(waits);
    json_decref(walls);
}

/* Returns a new object {LOCK: true}, of the locks for which a screen waits that shows a presentation. */
static json_t *find_talks(const struct yk_control *control, json_t *screens)
{
    json_t *locks = json_object(), *value = nullptr;
    const char *id = nullptr;

    json_object_foreach (screens, id, value) {
        const struct yk_device *screen = yk_device_find(control, id);

        if (screen != nullptr && yk_route_goal(control, screen)->talk.number != 0) {
            json_object_set(locks, yk_deferral_read(value).lock, json_true());
        }
    }
    return locks;
}

/* All runs that wait for a lock come due in the same instant, so that they form one agenda. */
static json_int_t delay_for(const struct yk_control *control, const struct yk_deferral *deferral,
                            json_int_t due_ms, const json_t *talks)
{
    json_int_t end_ms = lock_end(control, deferral->lock);

    /* A presentation extends the wait step by step, so that its end need not wake the scheduler. */
    if (end_ms == 0 && yk_flag_of(talks, deferral->lock)) {
        end_ms = (yk_control_wall_ms(control) / TALK_STEP_MS + 1) * TALK_STEP_MS;
    }

    json_int_t delay_ms = (end_ms != 0 ? end_ms : yk_control_wall_ms(control)) - due_ms;
    json_int_t limit_ms = end_ms != 0 ? YK_CATCH_UP_MS : deferral->delay_ms;

    return delay_ms > limit_ms ? limit_ms : delay_ms > 0 ? delay_ms : 1;
}

void yk_lock_waits_follow(struct yk_control *control, json_int_t serial)
{
    const char *key = nullptr, *id = nullptr;
    json_t *screens = nullptr, *value = nullptr;

    json_object_foreach (yk_deferrals_of(control, serial), key, screens) {
        json_int_t due_ms = yk_zone_instant(yk_scheduler_zone(control), yk_deferrals_due(key));
        json_t *talks = find_talks(control, screens);

        json_object_foreach (screens, id, value) {
            struct yk_deferral deferral = yk_deferral_read(value);

            if (deferral.lock != nullptr && !deferral.is_over &&
                delay_for(control, &deferral, due_ms, talks) != deferral.delay_ms) {
                json_object_set_new(value, "delay_ms",
                                    json_integer(delay_for(control, &deferral, due_ms, talks)));
                yk_record_save(control, YK_DEFERRALS, YK_KEY_OF(serial));
                yk_record_show(control, YK_UPCOMING, YK_UPCOMING_RECORD);
            }
        }
        json_decref(talks);
    }
}

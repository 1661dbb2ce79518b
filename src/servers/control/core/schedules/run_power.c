#include "control/core/schedules/run_power.h"

#include "control/core/model/device_status.h"
#include "control/core/model/holds.h"
#include "control/core/schedules/deferrals.h"
#include "control/core/schedules/scheduler_state.h"

/* `target` is the first of its screen, and is left at the first of the next. */
static enum yk_power read_power(const struct yk_target **target, const struct yk_target *end)
{
    const struct yk_device *screen = (*target)->screen;
    enum yk_power power = screen->setting_state.newest.power;
    bool has_source = screen->position.source.size > 0, is_changed = false;

    for (; *target < end && (*target)->screen == screen; ++*target) {
        if ((*target)->member == YK_SETTING_POWER) {
            power = (*target)->power;
            is_changed = true;
        } else if ((*target)->member == YK_TARGET_SOURCE && power == YK_POWER_AUTO) {
            has_source = (*target)->source != NULL;
            is_changed = true;
        }
    }
    if (!is_changed) {
        return YK_POWER_UNSET;
    }
    return power != YK_POWER_AUTO ? power : has_source ? YK_POWER_ON : YK_POWER_OFF;
}

/* Returns a new object with all that a schedule sets: {ID: YK_POWER_ON, YK_POWER_OFF, or else
 * YK_POWER_UNSET}. With `power=auto`, a TV follows the source that it gets. */
static json_t *powers_of(struct yk_control *control, const char *name)
{
    struct yk_targets targets = yk_timetable_targets(control, yk_scheduler_entry(control, name));
    json_t *powers = json_object();

    for (const struct yk_target *at = targets.list, *end = at + targets.count; at < end;) {
        const char *id = yk_device_id(at->screen);

        json_object_set_new(powers, id, json_integer(read_power(&at, end)));
    }
    return powers;
}

bool yk_has_opening(struct yk_control *control)
{
    struct yk_timetable *timetable = yk_scheduler_timetable(control);

    for (size_t i = 0; i < timetable->count; i++) {
        if (!timetable->entries[i].is_enabled) {
            continue;
        }

        struct yk_targets targets = yk_timetable_targets(control, &timetable->entries[i]);

        for (const struct yk_target *at = targets.list, *end = at + targets.count; at < end;) {
            if (read_power(&at, end) == YK_POWER_ON) {
                return true;
            }
        }
    }
    return false;
}

static void add_run(struct yk_waiting_runs *waiting, struct yk_control *control,
                    const struct yk_due_run *run)
{
    json_int_t serial = yk_integer_of(yk_record(control, YK_SCHEDULES, run->name), "serial");
    const json_t *deferred = yk_deferrals_at(control, serial, run->due);
    json_t *powers = powers_of(control, run->name), *power = NULL;
    const char *id = NULL;

    json_object_foreach (powers, id, power) {
        struct yk_deferral deferral = yk_deferral_read(json_object_get(deferred, id));

        if (deferral.is_skipped || deferral.delay_ms != run->delay_ms) {
            continue;
        }
        if (json_integer_value(power) == YK_POWER_ON) {
            waiting->opening = run->name;
            waiting->due = run->due + run->delay_ms / YK_MINUTE_MS;
        }
        if (json_integer_value(power) != YK_POWER_UNSET ||
            json_object_get(waiting->powers, id) == NULL) {
            json_object_set(waiting->powers, id, power);
        }
    }
    json_decref(powers);
}

struct yk_waiting_runs yk_waiting_runs(struct yk_control *control)
{
    struct yk_waiting_runs waiting = {.powers = json_object()};
    struct yk_agenda agenda = {0};

    if (control->scheduler->is_delayed) {
        yk_agenda_fill(&agenda, control);
    }
    for (size_t i = 0; i < agenda.runs.count; i++) {
        add_run(&waiting, control, &agenda.runs.list[i]);
    }
    yk_agenda_clear(&agenda);
    return waiting;
}

static bool are_all_off(json_t *powers)
{
    const char *id = NULL;
    json_t *power = NULL;

    json_object_foreach (powers, id, power) {
        if (json_integer_value(power) != YK_POWER_OFF) {
            return false;
        }
    }
    return true;
}

bool yk_waiting_runs_only_switch_off(struct yk_control *control)
{
    json_t *powers = yk_waiting_runs(control).powers;
    bool are_off = are_all_off(powers);

    json_decref(powers);
    return are_off;
}

/* True if the screen has had power since then, and nothing has switched it. */
static bool has_stayed_on(const struct yk_control *control, const struct yk_device *screen,
                          json_int_t since_ms)
{
    return yk_device_is_live(control, screen) && screen->started_ms < since_ms &&
           yk_device_verdict(control, screen).off == YK_OFF_NO &&
           screen->position.request < since_ms &&
           screen->setting_state.origins[YK_SETTING_POWER].request < since_ms;
}

bool yk_is_harmless_miss(struct yk_control *control, const char *name, const json_t *last)
{
    json_int_t due_ms = (json_int_t)json_number_value(json_object_get(last, "due")) * 1000;
    json_t *powers = powers_of(control, name), *power = NULL;
    bool is_harmless = json_object_size(powers) > 0 && are_all_off(powers);
    const char *id = NULL;

    json_object_foreach (powers, id, power) {
        is_harmless = is_harmless && yk_lock_on(control, id) == NULL &&
                      !has_stayed_on(control, yk_device_find(control, id), due_ms);
    }
    json_decref(powers);
    return is_harmless;
}

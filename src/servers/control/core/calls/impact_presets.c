#include <stdlib.h>

#include "control/core/access/visibility.h"
#include "control/core/calls/impact_scope.h"
#include "control/core/calls/rehearsal.h"
#include "control/core/schedules/schedule.h"
#include "control/core/switching/preset_check.h"

/* Returns a new object, as yk_preset_check fills it. */
static json_t *work_of(struct yk_control *control, const char *table, const char *name)
{
    json_t *work = json_object();

    if (yk_text_is(table, YK_SCHEDULES)) {
        struct yk_schedule schedule = yk_schedule_read(control, name);
        json_t *obstacle = yk_schedule_obstacle(control, &schedule);

        json_decref(obstacle != NULL
                        ? obstacle
                        : yk_preset_check(control, schedule.salvo, schedule.owner, work));
    } else {
        json_decref(yk_preset_check(control, name, YK_CONTROL_ROOT, work));
    }
    return work;
}

/* Takes over both objects. A removed screen is no loss unless a line still names it. */
static struct yk_loss compare_work(const struct yk_rehearsal *rehearsal, json_t *before,
                                   json_t *after)
{
    const struct yk_rights *rights = rehearsal->rights;
    struct yk_loss loss = {0};
    const char *id = NULL;
    json_t *bits = NULL;

    json_object_foreach (before, id, bits) {
        bool is_seen = yk_sees_device(rights, yk_device_find(rights->control, id));
        bool is_lost =
            (json_integer_value(bits) & ~yk_integer_of(after, id)) != 0 &&
            (yk_device_find(&rehearsal->after, id) != NULL || json_object_get(after, id) != NULL);

        loss.is_any = loss.is_any || is_lost;
        loss.needs_admin |= ((json_integer_value(bits) | yk_integer_of(after, id)) &
                             YK_LINE_SETTINGS & ~YK_STAFF_SETTINGS) != 0;
        loss.lost += is_seen && is_lost;
        loss.partly += is_seen && is_lost && yk_integer_of(after, id) != 0;
        loss.total += is_seen && json_integer_value(bits) != 0;
    }
    json_decref(before);
    json_decref(after);
    return loss;
}

static struct yk_loss loss_of(struct yk_rehearsal *rehearsal, const char *table, const char *name)
{
    return compare_work(rehearsal, work_of(rehearsal->rights->control, table, name),
                        work_of(&rehearsal->after, table, name));
}

static void add_work(struct yk_rehearsal *rehearsal, const char *type, const char *table,
                     const char *name, struct yk_loss loss)
{
    if (loss.is_any) {
        yk_rehearsal_add(
            rehearsal, type,
            loss.lost > 0 && yk_view_type(rehearsal->rights, table, name) != NULL ? name : NULL,
            loss);
    }
}

static bool has_changed(const struct yk_rehearsal *rehearsal, const char *table, const char *key)
{
    return yk_record(rehearsal->rights->control, table, key) !=
           yk_record(&rehearsal->after, table, key);
}

/* What the edits do to a preset that root runs. */
struct finding {
    bool is_affected;
    struct yk_loss loss;
};

static bool may_lose(const struct yk_rehearsal *rehearsal, const struct yk_impact_scope *scope,
                     const json_t *lines)
{
    json_t *before = json_object(), *after = json_object();

    json_decref(yk_lines_check(scope->before, lines, before));
    json_decref(yk_lines_check(scope->after, lines, after));

    /* If a source has changed, even a gain can contradict one of the other lines. */
    bool has_conflict = json_object_size(before) == 0 || json_object_size(after) == 0 ||
                        (scope->after.among == NULL && !json_equal(before, after));

    return compare_work(rehearsal, before, after).is_any || has_conflict;
}

/* Plans the whole preset only if it was edited, or if its affected lines lose something. */
static struct finding examine(struct yk_rehearsal *rehearsal, const struct yk_impact_scope *scope,
                              const char *name, const json_t *preset)
{
    bool is_edited = has_changed(rehearsal, "salvos", name);
    json_t *lines =
        rehearsal->changes_devices && !is_edited ? yk_impact_scope_lines(scope, preset) : NULL;
    struct finding finding = {.is_affected = is_edited || json_array_size(lines) > 0};

    if (is_edited || (finding.is_affected && may_lose(rehearsal, scope, lines))) {
        finding.loss = loss_of(rehearsal, "salvos", name);
    }
    json_decref(lines);
    return finding;
}

static void compare_schedule(struct yk_rehearsal *rehearsal, const struct yk_schedule *schedule,
                             struct finding preset)
{
    struct yk_rights owner = yk_rights_of(rehearsal->rights->control, schedule->owner);
    bool has_other_owner = has_changed(rehearsal, "accounts", schedule->owner);
    bool runs_as_root =
        !has_other_owner && owner.rooms == NULL &&
        owner.rank >= (preset.loss.needs_admin ? YK_RANK_ADMIN : YK_RANK_OPERATOR) &&
        yk_record(&rehearsal->after, "salvos", schedule->salvo) != NULL;

    if (has_other_owner || preset.is_affected) {
        add_work(rehearsal, "schedule", YK_SCHEDULES, schedule->name,
                 runs_as_root ? preset.loss : loss_of(rehearsal, YK_SCHEDULES, schedule->name));
    }
}

void yk_rehearsal_compare_presets(struct yk_rehearsal *rehearsal)
{
    struct yk_control *control = rehearsal->rights->control;
    struct yk_impact_scope scope = yk_impact_scope_new(control, &rehearsal->after);
    json_t *presets = yk_records(control, "salvos"), *record = NULL;
    json_t *places = json_object(); /* {PRESET: index in `findings`}; the first stays zeroed */
    struct finding *findings = yk_allocate((json_object_size(presets) + 1) * sizeof *findings);
    const char *name = NULL;

    json_object_foreach (presets, name, record) {
        size_t place = json_object_size(places) + 1;

        findings[place] = examine(rehearsal, &scope, name, record);
        json_object_set_new(places, name, json_integer((json_int_t)place));
    }
    json_object_foreach (yk_records(control, YK_SCHEDULES), name, record) {
        struct yk_schedule schedule = yk_schedule_read(control, name);

        if (!schedule.is_enabled || yk_schedule_next(control, &schedule) != YK_LOCAL_NEVER) {
            compare_schedule(rehearsal, &schedule, findings[yk_integer_of(places, schedule.salvo)]);
        }
    }
    json_object_foreach (presets, name, record) {
        if (!yk_flag_of(rehearsal->edited, name) &&
            yk_record(&rehearsal->after, "salvos", name) != NULL) {
            add_work(rehearsal, "salvo", "salvos", name,
                     findings[yk_integer_of(places, name)].loss);
        }
    }
    free(findings);
    json_decref(places);
    yk_impact_scope_free(&scope);
}

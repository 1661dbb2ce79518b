#include <stdlib.h>

#include "control/core/calls/impact_staff.h"
#include "control/core/calls/impact_work.h"
#include "control/core/model/preset_walk.h"
#include "control/core/model/wall_record.h"
#include "control/core/schedules/schedule.h"

static struct yk_loss loss_of(struct yk_rehearsal *rehearsal, const char *table, const char *name)
{
    return yk_impact_compare(
        rehearsal,
        yk_impact_work_of(yk_rights_of(rehearsal->rights->control, YK_CONTROL_ROOT), table, name),
        yk_impact_work_of(yk_rights_of(&rehearsal->after, YK_CONTROL_ROOT), table, name), NULL);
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

static bool may_lose(struct yk_rehearsal *rehearsal, const struct yk_impact_scope *scope,
                     const json_t *preset, const json_t *lines)
{
    struct yk_impact_work before =
        yk_impact_work_from(preset, yk_lines_check(scope->before, lines));
    struct yk_impact_work after = yk_impact_work_from(preset, yk_lines_check(scope->after, lines));

    /* These lines can fail where the whole preset does not, which would hide a new failure. And if
     * a source has changed, even a gain can contradict one of the other lines. */
    bool is_doubtful = (after.flaw != NULL || scope->after.among == NULL) &&
                       !json_equal(before.screens, after.screens);

    return yk_impact_compare(rehearsal, before, after, NULL).is_any || is_doubtful;
}

/* Plans the whole preset only if it was edited, or if its affected lines lose something. */
static struct finding examine(struct yk_rehearsal *rehearsal, const struct yk_impact_scope *scope,
                              const char *name, const json_t *preset)
{
    bool is_edited = has_changed(rehearsal, "salvos", name);
    json_t *lines =
        rehearsal->changes_devices && !is_edited ? yk_impact_scope_lines(scope, preset) : NULL;
    struct finding finding = {.is_affected = is_edited || json_array_size(lines) > 0};

    if (is_edited || (finding.is_affected && may_lose(rehearsal, scope, preset, lines))) {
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
        yk_impact_list(rehearsal, YK_SCHEDULES, schedule->name,
                       runs_as_root ? preset.loss
                                    : loss_of(rehearsal, YK_SCHEDULES, schedule->name));
    }
}

/* Lists a preset or wall for everybody if root has the `loss`, and otherwise for the staff who lose
 * something. The record that an edit names is listed only if staff no longer see it,
 * because its other losses are intended. */
static void list_record(struct yk_rehearsal *rehearsal, const struct yk_impact_scope *scope,
                        const char *table, const char *name, struct yk_loss loss)
{
    bool is_named = yk_rehearsal_names(rehearsal, table, name);

    if (yk_record(&rehearsal->after, table, yk_rehearsal_key(rehearsal, table, name)) == NULL) {
        return;
    }
    if (loss.is_any && !is_named) {
        yk_impact_list(rehearsal, table, name, loss);
    } else {
        yk_impact_compare_staff(rehearsal, has_changed(rehearsal, table, name) ? NULL : scope,
                                table, name);
    }
}

/* True if the preset still has a line for this one's word, with a source if this one has any. */
static bool keeps_line(const json_t *preset, const json_t *old)
{
    const json_t *line = nullptr;
    size_t i = 0;

    json_array_foreach (json_object_get(preset, "lines"), i, line) {
        if (yk_text_is(yk_text_of(line, "screen"), yk_text_of(old, "screen"))) {
            return yk_line_has_route(line) || !yk_line_has_route(old);
        }
    }
    return false;
}

/* Unlike other edits, a recording does not state what the preset will have. */
static void list_unrecorded(struct yk_rehearsal *rehearsal, const json_t *before,
                            const json_t *after)
{
    const struct yk_rights *rights = rehearsal->rights;
    const struct yk_loss one = {.lost = 1, .total = 1};
    const char *id = nullptr;
    json_t *item = nullptr;
    size_t i = 0;

    json_object_foreach (json_object_get(before, "channels"), id, item) {
        const struct yk_device *source = yk_device_find(rights->control, id);

        if (source != nullptr &&
            json_object_get(json_object_get(after, "channels"), id) == nullptr) {
            yk_rehearsal_add(rehearsal, "preset-channel",
                             yk_sees_device(rights, source) ? yk_device_name(source) : nullptr,
                             one);
        }
    }
    YK_EACH_SETTING (key, yk_preset_keys(before) & ~yk_preset_keys(after)) {
        yk_rehearsal_add(rehearsal, "preset-setting", yk_setting_name(key), one);
    }
    json_array_foreach (json_object_get(before, "lines"), i, item) {
        const char *word = yk_text_of(item, "screen");

        if ((yk_room_in(word) != nullptr || yk_is_pattern(word)) && !keeps_line(after, item)) {
            yk_rehearsal_add(rehearsal, "preset-line", word, one);
        }
    }
}

void yk_rehearsal_compare_work(struct yk_rehearsal *rehearsal)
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
        struct finding finding = findings[yk_integer_of(places, name)];

        if (finding.is_affected) {
            list_record(rehearsal, &scope, "salvos", name, finding.loss);
        }
    }
    json_object_foreach (rehearsal->recorded, name, record) {
        list_unrecorded(
            rehearsal, yk_record(control, "salvos", name),
            yk_record(&rehearsal->after, "salvos", yk_rehearsal_key(rehearsal, "salvos", name)));
    }
    json_object_foreach (yk_records(control, YK_WALLS), name, record) {
        list_record(rehearsal, &scope, YK_WALLS, name, loss_of(rehearsal, YK_WALLS, name));
    }
    free(findings);
    json_decref(places);
    yk_impact_scope_free(&scope);
}

#include "control/core/calls/impact_work.h"

#include "control/core/access/visibility.h"
#include "control/core/model/name_index.h"
#include "control/core/model/preset_walk.h"
#include "control/core/model/wall_record.h"
#include "control/core/schedules/schedule.h"

struct yk_impact_work yk_impact_work_from(const json_t *preset, struct yk_preset_check check)
{
    struct yk_impact_work work = {preset, yk_preset_check_screens(check), json_incref(check.flaw)};

    yk_preset_check_free(check);
    return work;
}

/* A wall is switched in spite of a gap, but not if a screen cannot show its tile. */
static struct yk_impact_work work_of_wall(const struct yk_control *control, const json_t *wall)
{
    struct yk_impact_work work = {.record = wall, .screens = json_object()};

    for (unsigned cell = 0; cell < yk_wall_cells(wall); cell++) {
        const struct yk_device *screen = yk_wall_screen(control, wall, cell);

        if (screen == NULL) {
            work.flaw = json_true();
        } else if (yk_wall_misfit(control, screen) != NULL) {
            json_object_clear(work.screens);
            work.flaw = json_true();
            break;
        } else {
            json_object_set_new(work.screens, yk_device_id(screen), json_integer(YK_CHECK_SOURCE));
        }
    }
    return work;
}

struct yk_impact_work yk_impact_work_of(struct yk_rights rights, const char *table,
                                        const char *name)
{
    struct yk_control *control = rights.control;
    const json_t *record = yk_record(control, table, name);

    if (yk_view_type(&rights, table, name) == NULL) {
        return (struct yk_impact_work){0};
    }
    if (yk_text_is(table, YK_WALLS)) {
        return work_of_wall(control, record);
    }
    if (yk_text_is(table, YK_SCHEDULES)) {
        struct yk_schedule schedule = yk_schedule_read(control, name);

        return yk_impact_work_from(yk_record(control, "salvos", schedule.salvo),
                                   yk_schedule_check(control, &schedule));
    }
    return yk_impact_work_from(record, yk_preset_check(rights, record));
}

/* ---- the comparison */

static bool gives_anything(struct yk_impact_work work)
{
    const char *id = NULL;
    json_t *bits = NULL;

    json_object_foreach (work.screens, id, bits) {
        if (json_integer_value(bits) != 0) {
            return true;
        }
    }
    return false;
}

/* True if a preset or a wall has the device by its ID, and not only through a room or pattern. */
static bool names_device(const json_t *record, const char *id)
{
    return yk_preset_has_word(record, id) || yk_list_has(json_object_get(record, "screens"), id) ||
           json_object_get(json_object_get(record, "channels"), id) != NULL;
}

const struct yk_device *yk_impact_heir(struct yk_rehearsal *rehearsal, const struct yk_device *was)
{
    const char *id = yk_device_id(was), *successor = yk_text_of(rehearsal->removed, id);

    if (was->role == YK_ROLE_CONSUMER && yk_flag_of(rehearsal->successors, id)) {
        return NULL;
    }
    return yk_device_find(&rehearsal->after, successor != NULL ? successor : id);
}

/* A pattern of the preset that matches a screen, but not its successor; NULL: there is none. */
static const char *find_pattern(struct yk_rehearsal *rehearsal, const json_t *preset,
                                const struct yk_device *was, const struct yk_device *successor)
{
    const json_t *lines = json_object_get(preset, "lines");
    const char *found = NULL;

    for (size_t i = 0; i < json_array_size(lines) && found == NULL; i++) {
        const char *word = yk_text_of(json_array_get(lines, i), "screen");

        if (yk_is_pattern(word)) {
            struct yk_pattern pattern = yk_pattern_of(word);

            if (yk_index_matches(rehearsal->rights->control, &pattern, was) &&
                !yk_index_matches(&rehearsal->after, &pattern, successor)) {
                found = word;
            }
            yk_pattern_free(&pattern);
        }
    }
    return found;
}

struct yk_loss yk_impact_compare(struct yk_rehearsal *rehearsal, struct yk_impact_work before,
                                 struct yk_impact_work after, const struct yk_rights *staff)
{
    const struct yk_rights *caller = rehearsal->rights;
    bool is_broken = staff == NULL && gives_anything(before) &&
                     ((before.flaw == NULL && after.flaw != NULL) || !gives_anything(after));
    struct yk_loss loss = {0};
    const char *id = NULL;
    json_t *value = NULL;

    json_object_foreach (before.screens, id, value) {
        json_int_t bits = json_integer_value(value);

        if (bits == 0) {
            continue;
        }

        const struct yk_device *was = yk_device_find(caller->control, id);
        const struct yk_device *heir = yk_impact_heir(rehearsal, was);

        if (staff != NULL && (heir == NULL || !yk_sees_device(staff, heir))) {
            continue;
        }

        json_int_t kept = heir != NULL ? yk_integer_of(after.screens, yk_device_id(heir)) : 0;
        bool is_lost =
            heir != NULL ? (bits & ~kept) != 0 : is_broken || names_device(before.record, id);

        loss.is_any |= is_lost;
        loss.needs_admin |= ((bits | kept) & YK_LINE_SETTINGS & ~YK_STAFF_SETTINGS) != 0;
        if (yk_sees_device(caller, was)) {
            loss.lost += is_lost;
            loss.partly += is_lost && kept != 0;
            loss.total++;
        }
        if (is_lost && heir != NULL && yk_text_of(rehearsal->removed, id) != NULL) {
            loss.pattern = find_pattern(rehearsal, before.record, was, heir);
        }
    }
    if (is_broken && !loss.is_any) { /* it fails for a screen that it did not have */
        loss.is_any = true;
        loss.lost++;
        loss.total++;
    }
    json_decref(before.screens);
    json_decref(before.flaw);
    json_decref(after.screens);
    json_decref(after.flaw);
    return loss;
}

json_t *yk_impact_list(struct yk_rehearsal *rehearsal, const char *table, const char *name,
                       struct yk_loss loss)
{
    if (!loss.is_any) {
        return NULL;
    }

    const char *type = yk_view_type(rehearsal->rights, table, name);

    return yk_rehearsal_add(rehearsal, type, type != NULL && loss.lost > 0 ? name : NULL, loss);
}

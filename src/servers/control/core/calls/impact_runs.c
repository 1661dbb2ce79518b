/* What schedules lose of the changes to their single runs, and which get another owner. The caller may
 * edit these schedules, and so sees them. */
#include "control/core/calls/rehearsal.h"
#include "control/core/schedules/deferrals.h"
#include "control/core/schedules/schedule.h"

/* A date is stored only in the schedules that it changes. */
static bool keeps_date(struct yk_rehearsal *rehearsal, const char *date)
{
    struct yk_rights rights = yk_rights_of(&rehearsal->after, rehearsal->rights->account);
    const char *name = nullptr;
    json_t *record = nullptr;

    json_object_foreach (yk_records(&rehearsal->after, YK_SCHEDULES), name, record) {
        if (json_object_get(json_object_get(record, YK_EXCEPTION_DATES), date) != nullptr &&
            yk_schedule_is_visible(&rights, name)) {
            return true;
        }
    }
    return false;
}

static void compare_dates(struct yk_rehearsal *rehearsal, const json_t *before, const json_t *after)
{
    int64_t today = yk_evening_of(yk_schedule_now(&rehearsal->after), 0);
    const char *date = NULL;
    json_t *change = NULL;

    json_object_foreach (json_object_get(before, YK_EXCEPTION_DATES), date, change) {
        if (json_object_get(json_object_get(after, YK_EXCEPTION_DATES), date) == NULL &&
            yk_date_parse(date) >= today && !yk_rehearsal_names(rehearsal, YK_EDITED_DATES, date)) {
            const char *type = keeps_date(rehearsal, date) ? "date" : "deleted-date";

            json_object_set_new(yk_rehearsal_add_one(rehearsal, type, yk_text_of(change, "name")),
                                "date", json_string(date));
        }
    }
}

/* True if somebody has skipped or delayed a run that is still to come, and the edits cancel that. */
static bool loses_deferral(struct yk_rehearsal *rehearsal, json_int_t serial)
{
    const struct yk_control *control = rehearsal->rights->control;
    const char *key = NULL, *id = NULL;
    json_t *screens = NULL, *value = NULL;

    json_object_foreach (yk_deferrals_of(control, serial), key, screens) {
        yk_local_time due = yk_deferrals_due(key);

        json_object_foreach (screens, id, value) {
            struct yk_deferral deferral = yk_deferral_read(value);

            if (deferral.by != NULL && yk_deferrals_at(&rehearsal->after, serial, due) == NULL &&
                yk_deferral_time(control->zone, due, deferral.delay_ms) >
                    yk_control_wall_ms(control)) {
                return true;
            }
        }
    }
    return false;
}

static void compare_owners(struct yk_rehearsal *rehearsal, const char *name, const json_t *before,
                           const json_t *after)
{
    const char *owner = yk_text_of(before, "owner"), *heir = yk_text_of(after, "owner");

    if (heir != nullptr && yk_rehearsal_names(rehearsal, "accounts", owner) &&
        !yk_text_is(heir, yk_rehearsal_key(rehearsal, "accounts", owner))) {
        json_object_set_new(yk_rehearsal_add_one(rehearsal, "passed-schedule", name), "owner",
                            json_string(heir));
    }
}

void yk_rehearsal_compare_runs(struct yk_rehearsal *rehearsal)
{
    const char *name = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(rehearsal->rights->control, YK_SCHEDULES), name, record) {
        const json_t *after = yk_record(&rehearsal->after, YK_SCHEDULES,
                                        yk_rehearsal_key(rehearsal, YK_SCHEDULES, name));

        compare_dates(rehearsal, record, after);
        compare_owners(rehearsal, name, record, after);
        if (after != nullptr && loses_deferral(rehearsal, yk_integer_of(record, "serial"))) {
            yk_rehearsal_add_one(rehearsal, "deferral", name);
        }
    }
}

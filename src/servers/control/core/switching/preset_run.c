#include "control/core/switching/preset_run.h"

#include "control/core/model/preset_part.h"
#include "control/core/switching/switching.h"

/* Returns a new reference. */
static json_t *lines_of(struct yk_control *control, const char *preset, const json_t *who)
{
    struct yk_rights rights = yk_rights_of(control, yk_text_of(who, "account"));

    return yk_preset_run_lines(&rights, yk_record(control, "salvos", preset));
}

json_t *yk_preset_run(struct yk_control *control, const struct yk_preset_run *run,
                      struct yk_switch **request)
{
    struct yk_switch *started = NULL;
    json_t *own = lines_of(control, run->preset, run->who);
    const struct yk_run lines = {.lines = own,
                                 .preset = run->preset,
                                 .row = run->row,
                                 .is_partial = true,
                                 .spared = run->spared,
                                 .later = run->later,
                                 .position = run->position,
                                 .deferred = run->deferred,
                                 .only = run->only,
                                 .as_of_ms = run->as_of_ms,
                                 .started = &started};
    json_t *problem = yk_run_own(control, run->who, YK_PRESET_RUN_PANEL, run->ticket, &lines);

    if (started != NULL) {
        started->report_at = control->now;
        *request = started;
    }
    json_decref(own);
    return problem;
}

struct yk_switch *yk_preset_plan(struct yk_control *control, const char *preset, json_t *who)
{
    json_t *lines = lines_of(control, preset, who);
    struct yk_switch *plan =
        yk_plan_own(yk_rights_of(control, yk_text_of(who, "account")), who, lines, YK_PLAN_NOW);

    json_decref(lines);
    return plan;
}

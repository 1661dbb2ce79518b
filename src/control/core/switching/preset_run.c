#include "control/core/switching/preset_run.h"

#include "control/core/switching/switching.h"

json_t *yk_preset_run(struct yk_control *control, const struct yk_preset_run *run)
{
    const json_t *preset = yk_record(control, "salvos", run->preset);
    const struct yk_run lines = {.lines = json_object_get(preset, "lines"),
                                 .preset = run->preset,
                                 .row = run->row,
                                 .is_partial = true,
                                 .spared = run->spared,
                                 .later = run->later,
                                 .as_of_ms = run->as_of_ms};

    return preset != NULL ? yk_run_own(control, run->who, YK_PRESET_RUN_PANEL, run->ticket, &lines)
                          : json_sprintf("preset %s does not exist", run->preset);
}

void yk_preset_plan(struct yk_control *control, const char *preset, json_t *who, json_t *later)
{
    yk_plan_own(control, who, json_object_get(yk_record(control, "salvos", preset), "lines"),
                later);
}

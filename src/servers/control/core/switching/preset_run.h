/* preset_run.h - runs a preset for the core itself, as a schedule does. */
#pragma once

#include "control/core/switching/switch.h"

struct yk_preset_run {
    const char *preset;
    json_t *who; /* account, surface and address, as in the log; the account's rights apply */
    json_t *row; /* more members for the log; may be NULL */
    const json_t *spared; /* as in struct yk_switch */
    const json_t *later;  /* this and `position` as in later_runs.h; may be NULL */
    json_int_t position;
    const json_t *deferred; /* see yk_later_defer */
    const json_t *only;     /* {SCREEN: true}: the others get no lines; NULL: all */
    json_int_t as_of_ms;    /* the Unix time for the stamps of its settings; 0: now */
    uint64_t ticket;        /* of its YK_CONTROL_ANSWER; 0: none is wanted */
};

/* Starts the run, and has its row logged in this step. A line that cannot go stops no other. Returns
 * NULL and sets `request`; or a new string that says why nothing was sent, and there is no answer. */
json_t *yk_preset_run(struct yk_control *control, const struct yk_preset_run *run,
                      struct yk_switch **request);
/* Returns the switch that a run would make now, to be freed; NULL: none. */
struct yk_switch *yk_preset_plan(struct yk_control *control, const char *preset, json_t *who);

/* impact_work.h - the one question that POST /impact asks of presets, schedules and walls: what
 * does it give to each place, for this account, whatever the screens show now?
 *
 * A replacement takes the place of the old screen, and gives up its own. */
#pragma once

#include "control/core/calls/rehearsal.h"
#include "control/core/switching/preset_check.h"

struct yk_impact_work {
    const json_t *record; /* the preset or wall */
    json_t *screens;      /* as from yk_preset_check_screens */
    json_t *flaw;         /* NULL: nothing fails. A wall with a gap has `true`. */
};

/* Takes over the check. */
struct yk_impact_work yk_impact_work_from(const json_t *preset, struct yk_preset_check check);
/* What the account does not see gives nothing. A schedule works with its owner's rights. */
struct yk_impact_work yk_impact_work_of(struct yk_rights rights, const char *table,
                                        const char *name);
/* The device that has this one's place after the edits; NULL: the place is gone. */
const struct yk_device *yk_impact_heir(struct yk_rehearsal *rehearsal, const struct yk_device *was);
/* Takes over both. Unless `staff` is NULL, only the screens that it still has count. */
struct yk_loss yk_impact_compare(struct yk_rehearsal *rehearsal, struct yk_impact_work before,
                                 struct yk_impact_work after, const struct yk_rights *staff);
/* Lists the record if it loses anything. Returns its item, or else NULL. */
json_t *yk_impact_list(struct yk_rehearsal *rehearsal, const char *table, const char *name,
                       struct yk_loss loss);

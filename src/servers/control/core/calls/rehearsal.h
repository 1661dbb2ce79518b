/* rehearsal.h - the site after the edits of POST /impact, and what has been found to depend on them. */
#pragma once

#include "control/core/model/rights.h"

#define YK_EDITED_DATES "exceptions" /* in `edited`; they have no table */

struct yk_rehearsal {
    struct yk_control after;        /* shares all that an edit only reads */
    const struct yk_rights *rights; /* of the caller, in the original */
    json_t *removed;                /* {ID: its successor's ID, or null} */
    json_t *successors;             /* {ID: true} */
    json_t *edited;                 /* {TABLE: {NAME: its new name}} of what the edits name */
    json_t *recorded;               /* {NAME: true} of the presets that they record anew */
    json_t *refused;                /* {ID: bits} of the settings that a screen cannot take over */
    bool changes_devices;           /* or their rooms and names, and so perhaps any preset */
    json_t *dependents;
    json_int_t hidden;
};

/* Numbers of screens. */
struct yk_loss {
    size_t lost, total;
    size_t partly;       /* those of `lost` that still get something */
    bool is_any;         /* also among the screens that the caller does not see */
    bool needs_admin;    /* a screen gets a setting that only an admin can make */
    const char *pattern; /* that matches a lost screen, but not its successor; NULL: none */
};

bool yk_rehearsal_names(const struct yk_rehearsal *rehearsal, const char *table, const char *name);
/* The key of a record after the edits. */
const char *yk_rehearsal_key(const struct yk_rehearsal *rehearsal, const char *table,
                             const char *name);
/* Lists a dependent, and returns its item. `name` is NULL for what the caller does not see, and so
 * is the item then. */
json_t *yk_rehearsal_add(struct yk_rehearsal *rehearsal, const char *type, const char *name,
                         struct yk_loss loss);
/* The same for a loss that is not counted in screens. */
json_t *yk_rehearsal_add_one(struct yk_rehearsal *rehearsal, const char *type, const char *name);
/* impact_devices.c: lists the devices and desks that lose something. */
void yk_rehearsal_compare_devices(struct yk_rehearsal *rehearsal);
/* impact_runs.c: lists the exception dates, skips, delays and owners that schedules lose. */
void yk_rehearsal_compare_runs(struct yk_rehearsal *rehearsal);
/* impact_presets.c: lists the schedules, presets and walls that lose something. */
void yk_rehearsal_compare_work(struct yk_rehearsal *rehearsal);

/* timetable.h - the schedules in the order of their names, with what each of them sets.
 *
 * It is a cache, filled on demand. It notices by itself when devices, rooms or the owners' rights
 * have changed, and must be cleared when another record or the clock does. */
#pragma once

#include "control/core/schedules/calendar.h"
#include "control/core/switching/switch.h"

#define YK_TARGET_SOURCE YK_SETTING_END /* in the place of a setting */

/* One value that a schedule gives to a screen, or a channel that it gives to a source, whether or
 * not a lock or a fault is in the way. */
struct yk_target {
    const struct yk_device *screen;
    enum yk_setting member;
    unsigned wall;                  /* as in a line of a switch */
    json_int_t value;               /* a checksum */
    const struct yk_device *source; /* that YK_TARGET_SOURCE gives; otherwise NULL */
    enum yk_power power;            /* that YK_SETTING_POWER gives */
};

struct yk_targets {
    struct yk_target *list; /* in the order of yk_target_compare; NULL: not known yet */
    size_t count;
};

struct yk_timetable_entry {
    const char *name;
    json_int_t serial;
    bool is_enabled;
    struct yk_calendar_timing timing;
    struct yk_targets targets; /* see yk_timetable_targets */

    /* See conflicts.h. */
    struct yk_conflict *conflicts;
    size_t conflict_count;
    yk_local_time conflicts_until; /* they have to be found again then */
};

/* Zeroed when it is empty. */
struct yk_timetable {
    struct yk_timetable_entry *entries;
    size_t count;
    json_t *ranks;      /* {NAME: index in `entries`} */
    json_int_t devices; /* a checksum of all that decides which screens a preset means */
    json_int_t owners;  /* one of their rights */
    uint64_t revision;  /* of the core, when those were computed */
};

void yk_timetable_clear(struct yk_timetable *timetable);
/* Brings the timetable up to date, and returns it. */
struct yk_timetable *yk_timetable_update(struct yk_timetable *timetable,
                                         struct yk_control *control);
/* A checksum of the rights with which this account's schedules run. */
json_int_t yk_timetable_checksum_owner(struct yk_control *control, const char *owner);
/* NULL: there is no such schedule. */
struct yk_timetable_entry *yk_timetable_find(const struct yk_timetable *timetable,
                                             const char *name);

/* A schedule that cannot run has none. */
struct yk_targets yk_timetable_targets(struct yk_control *control,
                                       struct yk_timetable_entry *entry);
/* Orders by screen, then by member. */
int yk_target_compare(const void *a, const void *b);
/* Removes from `screens`, an object, those of each video wall that also has other screens. */
void yk_targets_keep_whole_walls(struct yk_targets targets, json_t *screens);

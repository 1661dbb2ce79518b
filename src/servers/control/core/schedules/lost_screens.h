/* lost_screens.h - the screens that a schedule has lost because its owner has lost their room.
 *
 * It then runs on the owner's remaining screens, so no line of the preset fails. The edit that
 * limits the owner therefore stores the lost ones in the schedule, as {SCREEN: true}. If that edit
 * deletes a room that the schedule needs, it also stores the room's name as `deleted_room`. */
#pragma once

#include "control/core/schedules/schedule.h"

#define YK_LOST_SCREENS "lost_screens"
#define YK_LOST_SCREENS_REMEDY \
    "save the schedule again from an account with the rooms that it should cover"

/* For a call that gives the account `owner` the record `account`. */
void yk_lost_screens_record(struct yk_call *call, const char *owner, const json_t *account);
/* The room whose deletion has taken screens from the schedule; nullptr: there is none. */
const char *yk_lost_room(const struct yk_control *control, const struct yk_schedule *schedule);
/* For a call that replaces a screen. */
void yk_lost_screens_hand_over(struct yk_call *call, const char *gone, const char *successor);
/* Counts those that its preset still means and its owner still lacks, and adds them to the object
 * `screens` unless that is NULL. */
size_t yk_lost_screens_find(struct yk_control *control, const struct yk_schedule *schedule,
                            json_t *screens);

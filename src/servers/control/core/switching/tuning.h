/* tuning.h - a source's TV channel (docs/control/tv-channels.md).
 *
 * A channel change is a line of settings whose `screen` is the source. It changes the picture of
 * every screen on that source, so their locks and rooms decide whether it may go. */
#pragma once

#include "control/core/switching/switch.h"

#define YK_TUNING_LATE "too-late" /* the reason of a line that a late run skips */

static inline bool yk_is_tuning(const struct yk_switch_line *line)
{
    return line->set != NULL && line->set->keys == YK_TV_CHANNEL;
}

/* The same for the `set` of a request's line, or of a result. */
static inline bool yk_sets_channel(const json_t *set)
{
    return json_object_get(set, yk_setting_name(YK_SETTING_TV_CHANNEL)) != NULL;
}

/* Another room forbids a channel change only for as long as it shows the source. */
static inline bool yk_stays_forbidden(const struct yk_switch_line *line)
{
    return line->result == YK_RESULT_FORBIDDEN && !yk_is_tuning(line);
}

/* True when `screen`, which may be NULL, is switched to the source or shows it as its fallback. */
bool yk_is_watching(const struct yk_control *control, const struct yk_device *screen,
                    const struct yk_device *source);
/* Returns a new list of the account's screens that do so, among {SCREEN: any} unless that is NULL.
 * Returns NULL if `id` is no source that the account sees. */
json_t *yk_watchers(const struct yk_rights *rights, const char *id, const json_t *among);
/* True when the source announces this channel, even an assumed one, and is not about to leave it. */
bool yk_tuner_has(const struct yk_control *control, const struct yk_device *source,
                  const char *channel);

/* Returns a new list of the screens of all rooms that watch the source. */
json_t *yk_screens_on(struct yk_control *control, const struct yk_id *source);

/* What keeps a caller from changing the picture of those screens. */
struct yk_watchers {
    enum { YK_WATCHERS_ALLOW, YK_WATCHERS_OTHER_ROOM, YK_WATCHERS_LOCKED } verdict;
    const struct yk_device *device; /* that a refusal names: the source, or the locked screen */
};

struct yk_watchers yk_watchers_of(const struct yk_call *call, const struct yk_device *source);
/* Refuses the call unless they allow it. */
bool yk_check_watchers(struct yk_call *call, struct yk_watchers watchers);

/* Lists the screens that the line affects, and returns the one with a lock against `who`, or NULL.
 * The pairings of its request must have been admitted. */
const struct yk_device *yk_tuning_list_screens(struct yk_switch_line *line, const json_t *who);
/* Decides an open line that may not go. It succeeds unsent if the tuner reports its channel. */
void yk_tuning_admit(struct yk_switch_line *line, const struct yk_rights *rights);
/* True when a change of this screen, or of this source's channel, concerns the account's screens.
 * Unless `room` is NULL, only the screens in it count. */
bool yk_is_concerned(const struct yk_rights *rights, const char *room,
                     const struct yk_device *device);

/* tv_channels.h - the TV channels in the records: a source's favourites, and those of a preset. */
#pragma once

#include "control/core/access/call.h"

/* Returns the new list to store, or refuses the call and returns NULL. */
json_t *yk_keep_favourites(struct yk_call *call, const json_t *given);
/* Sets a preset's channels from {SOURCE: channel}. False: the call was refused. */
bool yk_preset_set_channels(struct yk_call *call, json_t *preset, json_t *given);
/* Sets them to what the sources in its lines are tuned to now. */
void yk_preset_record_channels(const struct yk_control *control, json_t *preset);
/* Adds a note for each tuner whose channel that has left out. */
void yk_preset_note_unrecorded(const struct yk_control *control, const json_t *preset,
                               json_t *notes);
/* Adds `tuned` and `favourites` to the view of a source that has a tuner. */
void yk_tuner_view(const struct yk_control *control, const struct yk_device *source, json_t *view);

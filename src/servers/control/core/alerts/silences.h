/* silences.h - keeps problems from raising alerts for a set time.
 *
 *   silences  ID of an alert or a device: problems (their keys), summary, by, reason, until_ms */
#pragma once

#include "control/core/access/call.h"
#include "control/core/alerts/tracker.h"

/* Sets `is_silenced` of all problems. To be called after each survey. */
void yk_silences_apply(const struct yk_control *control, struct yk_tracker *tracker);
bool yk_is_device_silenced(const struct yk_control *control, const char *id);
/* Returns a new list. */
json_t *yk_silences_view(const struct yk_control *control);

/* Calls of the API; see handlers.h. */
void yk_put_silence(struct yk_call *call);
void yk_delete_silence(struct yk_call *call);

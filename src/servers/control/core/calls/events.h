/* events.h - keeps each account's streams equal to its state (ADR 66).
 *
 * An event is sent when a view differs from the one that the account got last. The records in
 * `changed` are compared at the end of their step, but a surge of devices in slices. A sweep
 * compares all others, also in slices: soon after any change, and at least once a minute. So no
 * code has to know which views it affects. */
#pragma once

#include "control/core/access/call.h"

struct yk_events *yk_events_new(void);
void yk_events_free(struct yk_events *events);

/* Makes a stream of the call. */
void yk_get_events(struct yk_call *call);
/* Counts one more stream for the call's account, and returns its name as a new string. `state` is
 * about to be answered, or NULL; later events are relative to it. */
json_t *yk_events_watch(struct yk_call *call, json_t *state);
void yk_events_unwatch(struct yk_control *control, const char *account);

/* Sends the changed records and `new_rows`. To be called at the end of each step. */
void yk_events_send(struct yk_control *control);
/* Does the next slice of a surge or a sweep, if one is due. */
void yk_events_sweep(struct yk_control *control);
yk_time yk_events_deadline(const struct yk_events *events);

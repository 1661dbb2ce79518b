/* presentation_calls.h - who may start, resume, feed and stop a presentation. */
#pragma once

#include "control/core/access/call.h"

/* Handlers, as in handlers.h. */
void yk_post_presentation(struct yk_call *call);
void yk_put_batch(struct yk_call *call);
void yk_delete_presentation(struct yk_call *call);

/* True for a presenter's batch after the end. It needs no admission, because a presenter who has
 * lost the session or role must still learn why the presentation ended. */
bool yk_is_late_batch(const struct yk_call *call);
/* As yk_control_presentation_of, for the number in the path. */
json_int_t yk_presentation_of(const struct yk_control *control, const struct yk_caller *caller,
                              const char *number);

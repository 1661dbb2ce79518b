/* deferral_calls.h - the calls that list upcoming runs, and delay or skip one; see handlers.h. */
#pragma once

#include "control/core/access/call.h"

void yk_get_upcoming(struct yk_call *call);
void yk_post_delay(struct yk_call *call);
void yk_post_skip(struct yk_call *call);
void yk_post_restore(struct yk_call *call);

/* takeovers.h - the start and the end of a preset that takes over its screens
 * (docs/reference/switching.md#takeovers). model/holds.h has the records.
 *
 * Both switches are of YK_AUTOMATIC_PANEL, so they are nobody's choice: afterwards, an undo or a run
 * that has waited finds the screens as if they had only been locked. */
#pragma once

#include "control/core/access/call.h"

/* These two answer the call, whose rights are checked. The first needs a site without a takeover, and
 * the second one with it. */
void yk_takeover_start(struct yk_call *call);
void yk_takeover_end(struct yk_call *call);
/* Ends a takeover whose time is over. It must come before the scheduler in each step. */
void yk_takeover_advance(struct yk_control *control);

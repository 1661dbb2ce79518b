/* saving.h - the order of calls and jobs of the store. A call that changes a record is handled when
 * the store is free, and its changes count when they are on the disk. So each one builds on what
 * was kept, and one that is refused has changed nothing. No other call waits for the disk. */
#pragma once

#include "control/core/access/call.h"

/* Takes over a call, which yk_saving_advance handles when its turn has come. Accounts, and the
 * addresses of strangers, take turns at store and passwords; the calls of each keep their order. */
void yk_saving_queue(struct yk_call *call);
/* Handles those calls, reports the switches, and begins the next job. To be called in each step. */
void yk_saving_advance(struct yk_control *control);
/* Handles the end of a job. */
void yk_saving_ended(struct yk_control *control, const char *problem, json_t *result);

/* power_restore.h - decides whether and when power.c restores a display's state after a boot. */
#pragma once

#include "display/power.h"

/* Plans the restore for the machine's mark, which is from an earlier boot. */
void yk_power_plan_restore(struct yk_power_machine *machine);
void yk_power_cancel_restore(struct yk_power_machine *machine);
/* When the planned restore begins; YK_TIME_NEVER: there is none, or it waits for the receiver. */
yk_time yk_power_restore_deadline(const struct yk_power_machine *machine);

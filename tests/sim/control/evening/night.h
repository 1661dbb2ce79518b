/* night.h - the end of an evening: one run at a time, with all that can come between its time and its
 * screens. No frame is lost, so night_laws.h knows exactly what each screen must have. */
#pragma once

/* It deletes the evening's schedules. */
void night_run(void);

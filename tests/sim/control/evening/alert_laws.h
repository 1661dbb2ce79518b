/* alert_laws.h - the webhook. A run has at most one alert, and each problem ends with its cause. */
#pragma once

#include "timetable.h"

void alert_laws_begin(void);
/* Confirms a message to the server, and checks the open alerts. To be called every second. */
void alert_laws_check(void);
/* Whether the schedule has had an open alert at any time since then. */
bool alert_laws_was_open(const struct schedule *schedule, yk_time since);
/* Whether all problems have ended. Fails if that takes too long after the last repair. */
bool alert_laws_are_over(yk_time repaired_at);

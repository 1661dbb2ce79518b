/* run_laws.h - compares what the server says about a scheduled run with the devices. */
#pragma once

#include "timetable.h"

void run_laws_begin(void);
/* Takes a schedule as the API shows it. */
void run_laws_shown(const json_t *view);
/* The screen has changed its source. `run` is NULL unless only that can be the cause. */
void run_laws_switched(const struct run *run, int screen);
/* To be called every second. */
void run_laws_check(void);
/* When all runs are over. */
void run_laws_end(void);

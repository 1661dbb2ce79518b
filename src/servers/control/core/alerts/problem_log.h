/* problem_log.h - reports problems in the log: one entry for each, which is rewritten at its end.
 *
 *   problems       REQUEST: the row of an open entry; began_ms, written_ms (monotonic), down_ms
 *   problem_clock  now: monotonic_ms and wall_ms of one moment, in the run that wrote those
 *
 * Durations are measured with the monotonic clock. Only the time between two runs of the server
 * comes from the wall clock. */
#pragma once

#include "control/core/alerts/reports.h"

/* A problem is logged no later than its alert, which is raised after `alert_after`. */
struct yk_reports yk_problem_log_reports(yk_time alert_after);
/* Continues the entries that were open when the server last ran. */
void yk_problem_log_restore(struct yk_control *control, struct yk_reports *reports,
                            struct yk_tracker *tracker);
/* To be called after each review. */
void yk_problem_log_save_clock(struct yk_control *control);

/* run_log.h - logs the runs of a program that is started again whenever it fails. Of a retry, only
 * what is new in this hour reaches the log; the rest has the level debug. */
#pragma once

#include "drivers/driver.h"

#define YK_RUN_LOG_LINES_MAX 100 /* new lines in an hour */

/* All zeros at the start. */
struct yk_run_log {
    yk_time forget_at;
    size_t count;
    uint64_t seen[YK_RUN_LOG_LINES_MAX];
    bool has_overflowed; /* the log says that it lacks new lines */
};

/* Logs a line that the program `name` has printed. The caller marks that of a user's program. */
void yk_run_log_output(struct yk_run_log *log, const struct yk_driver_env *env, bool is_retry,
                       const char *name, const char *line);
/* Logs a sentence about a run, such as its start or its end. */
__attribute__((format(printf, 5, 6))) void yk_run_log_step(struct yk_run_log *log,
                                                           const struct yk_driver_env *env,
                                                           bool is_retry, enum yk_log_level level,
                                                           const char *format, ...);

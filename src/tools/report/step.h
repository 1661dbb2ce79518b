/* step.h - runs each step of a report in a process of its own, within limits of time and size, and
 * prints its filtered output. */
#pragma once

#include <stdnoreturn.h>

/* Prints a heading. The steps after it share these limits, and each gets half the time at most. */
void yk_report_section(const char *title, unsigned seconds, int kibibytes);
/* Calls `run` with `words` in that process. */
void yk_report_step(const char *title, void (*run)(const char *const *words),
                    const char *const *words);
/* A `run` for commands. "yoke" is this program; others are searched in PATH. */
noreturn void yk_report_exec(const char *const *words);

#define YK_WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

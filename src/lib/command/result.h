/* result.h - the one line that add, change and remove print with --json
 * (docs/api/command-results.md). */
#pragma once

#include "command/options.h"

/* Returns the exit status of `run`. What that prints goes to standard error. */
int yk_result_run(const struct yk_options *options, int (*run)(const struct yk_options *));
/* Adds the link of a browser screen to a result that is not a refusal. */
void yk_result_set_link(const char *url);
/* Makes `why` the result, unless there is an earlier refusal. */
void yk_result_record(const struct yk_refusal *why);
/* Also prints it, and returns its exit status. */
int yk_result_refuse(const struct yk_refusal *why);

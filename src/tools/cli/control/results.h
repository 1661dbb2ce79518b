/* results.h - prints the results of a switch. */
#pragma once

#include "command/options.h"

/* Prints the results, unless --json is given, and returns the exit status. Mixed reasons are a
 * plain refusal. */
int yk_results_report(const struct yk_options *options, const json_t *results);

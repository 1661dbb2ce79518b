/* log_problem.h - the member `problem` of a log entry, for yoke log. */
#pragma once

#include <jansson.h>
#include <stdbool.h>

/* True when it involves `source`, or else one of `screens`. With neither, it is always true. */
bool yk_log_problem_concerns(const json_t *problem, const json_t *screens, const char *source);
/* Prints its times and screens; nothing for NULL. */
void yk_log_problem_print(const json_t *problem);

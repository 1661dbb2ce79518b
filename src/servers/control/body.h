/* body.h - parses the body of an API call. */
#pragma once

#include <jansson.h>

#include "base/refusal.h"

/* Returns a new JSON value. NULL: `why` has the line, column and cause of the first mistake. */
json_t *yk_body_parse(const char *text, size_t size, struct yk_refusal *why);

/* box_file.h - the yoke.txt for a box without a TV. */
#pragma once

#include <jansson.h>

#include "base/refusal.h"

/* Adds a new `code` to `answer`, and the `text` of a file that contains it. */
_Bool yk_box_file_add(json_t *answer, struct yk_refusal *why);

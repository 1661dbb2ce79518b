/* input_path.h - lets a path stand for the input of a source. */
#pragma once

#include "config/config.h"

#define YK_INPUT_PATH_MAX (sizeof "capture:" + 2 * YK_PATH_MAX)

/* Returns "file:" or "capture:" and the absolute path, if `typed` is no valid input as it stands,
 * and names a file, folder or device. Otherwise returns `typed`. */
const char *yk_input_of(char out[YK_INPUT_PATH_MAX], const char *typed);
#define YK_INPUT_OF(typed) yk_input_of((char[YK_INPUT_PATH_MAX]){0}, typed)

/* secret.h - reads a secret from standard input. */
#pragma once

#include "base/refusal.h"

/* Reads a line that a terminal does not show, after `prompt`; from a file or pipe, all there is.
 * The caller wipes `text`. */
_Bool yk_secret_read(char *text, size_t capacity, const char *prompt, struct yk_refusal *why);
/* The same for a secret that may have been wrapped. On a terminal, it reads further lines while
 * `is_partial` holds, until the user enters an empty one. */
_Bool yk_secret_read_wrapped(char *text, size_t capacity, const char *prompt,
                             _Bool (*is_partial)(const char *text), struct yk_refusal *why);

/* secret.h - reads a secret from standard input. */
#pragma once

#include "base/refusal.h"

/* Reads a line that a terminal does not show, after `prompt`; from a file or pipe, all there is.
 * The caller wipes `text`. */
_Bool yk_secret_read(char *text, size_t capacity, const char *prompt, struct yk_refusal *why);

/* redact.h - keeps a mistyped or misplaced URL's password out of error messages. */
#pragma once

#include <stdbool.h>

#define YK_REDACTED_MAX 256

/* True when the text contains something like a URL with a login or with parameters. */
bool yk_may_hold_password(const char *text);
/* Copies the text, cut off with "..." where a password may start. Returns `out`. */
const char *yk_redact(char out[YK_REDACTED_MAX], const char *text);
#define YK_REDACTED(text) yk_redact((char[YK_REDACTED_MAX]){0}, (text))

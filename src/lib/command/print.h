/* print.h - prints lines for people. Everything is escaped, so that text from the network cannot
 * control the terminal. */
#pragma once

#include <stdio.h>

#include "base/duration.h"
#include "diagnosis/label.h"

#define YK_PRINT_MAX 4096 /* bytes of a line; a longer one is cut */

/* Prints a line and escapes it as a whole: the arguments may be raw text. */
__attribute__((format(printf, 2, 3))) void yk_print(FILE *out, const char *format, ...);

/* Prints "yoke: " and a line on standard error. */
__attribute__((format(printf, 1, 2))) void yk_print_error(const char *format, ...);

/* The same, but only when standard error is a terminal. */
__attribute__((format(printf, 1, 2))) void yk_progress(const char *format, ...);

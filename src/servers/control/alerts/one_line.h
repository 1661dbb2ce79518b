/* one_line.h - fits a text with other people's names into one line of a limited size. */
#pragma once

#include <stddef.h>

/* Copies `text`, with a space for each control character, line separator and invalid byte. A text
 * that does not fit is cut between characters, and ends with "...". Returns `out`. */
const char *yk_one_line(char *out, size_t capacity, const char *text);

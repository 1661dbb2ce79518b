/* escape.h - makes texts from other people safe for terminals and logs: they cannot end the line,
 * move the cursor, change colours, or hide or reorder what is shown. */
#pragma once

#include <stdio.h>

/* Enough for any `size` bytes after escaping, with the terminator. */
#define YK_ESCAPED_MAX(size) (4 * (size) + 1)

/* Copies `text` with escapes: \xHH for ASCII controls and bytes that are not UTF-8 (\n, \r and \t
 * by name); \uHHHH or \UHHHHHHHH for C1 controls, Unicode format characters and line and paragraph
 * separators; two backslashes for one. Always writes a terminator, so `capacity` must be at least
 * 1. Text that does not fit is cut between characters. Gives the size without the terminator. */
size_t yk_escape(char *out, size_t capacity, const char *text, size_t size);

/* Prints valid JSON with the same characters escaped as \uHHHH. The value stays the same, but it
 * is safe for terminals and stays on one line. `json` may be a part of a document, but must not
 * end inside a character. */
void yk_escape_json(FILE *out, const char *json, size_t size);

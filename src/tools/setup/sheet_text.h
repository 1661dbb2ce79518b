/* sheet_text.h - converts a file that a spreadsheet program saved to plain UTF-8. */
#pragma once

#include "base/refusal.h"
#include "core/wire/types.h"

#define YK_SHEET_BYTES_MAX (16 * 1024 * 1024) /* a million empty rows fit */

/* Returns new text whose lines all end with LF. The bytes are UTF-8, unless a byte order mark says
 * UTF-16 or UTF-32. NULL and `why`, which starts with `file`, if they are not such text. */
char *yk_sheet_text_decode(struct yk_slice bytes, const char *file, struct yk_refusal *why);
/* What messages call the file at `path`, where "-" is standard input. */
const char *yk_sheet_name(const char *path);
/* Reads and decodes a file or pipe. */
char *yk_sheet_text_read(const char *path, struct yk_refusal *why);

/* paste.h - recovers a token of letters and digits from text that was copied from a mail or chat. */
#pragma once

#include <stddef.h>

/* Copies `text` to `out` in lower case, without what transport adds to a token: white space, line
 * breaks, invisible characters, quotation marks, reply markers and punctuation. Any other character
 * is kept, so that a damaged token stays invalid. The result is terminated and cut to `capacity`. */
void yk_paste_clean(char *out, size_t capacity, const char *text);

/* name.h - the one rule for names of screens, sources, rooms, presets and accounts.
 * All functions are thread-safe, and abort when out of memory. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

/* Returns the key of a text, which the caller frees. Two names look alike when their keys are
 * equal. A key is in NFKC and case-folded. It has straight quotes and hyphens, no invisible
 * characters, and single spaces between words only. Invalid UTF-8 is its own key. */
char *yk_name_fold(const char *text);
/* Like yk_name_fold, but "ß", ligatures and the like remain one character. */
char *yk_name_fold_simple(const char *text);
/* True when both have the same key. */
bool yk_name_equal(const char *a, const char *b);

/* Returns where `text` starts after its leading blanks, and sets `size` to the number of bytes
 * before its trailing ones. */
const char *yk_name_trim(const char *text, size_t *size);
/* Returns why a text cannot become a name; NULL: it can. The length is not checked. */
const char *yk_name_problem(const char *text);

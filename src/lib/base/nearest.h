/* nearest.h - finds the known word that is most similar to an unknown one, for "did you mean". */
#pragma once

#include <stddef.h>

#define YK_NEAREST_MAX 256 /* bytes of a word; longer ones are never similar */

/* Gives the one of `count` words with the fewest edits from `word`, or NULL if it takes more than a
 * third of its length (at least 1). */
const char *yk_nearest(const char *word, const char *const *known, size_t count);

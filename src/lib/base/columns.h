/* columns.h - the width of a text on a terminal, to align tables in every script. */
#pragma once

#include <stddef.h>

/* The columns that `size` bytes of escaped text (base/escape.h) take. A wide character (East Asian,
 * emoji) takes two, a combining mark none, any other character one. */
size_t yk_columns(const char *text, size_t size);

/* The largest size to which `text` can be cut so that it takes at most `most` columns. */
size_t yk_columns_cut(const char *text, size_t size, size_t most);

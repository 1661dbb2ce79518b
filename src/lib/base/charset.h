/* charset.h - converts text from devices and control systems that predate UTF-8. */
#pragma once

#include <stddef.h>

/* Bytes that the converted form of `size` bytes can take, with its terminator. */
#define YK_CHARSET_MAX(size) (3 * (size) + 1)

/* Copies `text` to `out` as terminated UTF-8, and returns its size. Valid UTF-8 is kept; any other
 * byte is read as Windows-1252, which includes Latin-1. `out` has YK_CHARSET_MAX(size) bytes. */
size_t yk_charset_to_utf8(char *out, const char *text, size_t size);

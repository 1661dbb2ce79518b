/* logo.h - opens the image that a screen without a source shows. */
#pragma once

#include <stdbool.h>

/* Returns a plain image if `path` is NULL or cannot be shown; the latter is reported on `control`,
 * the socket to the parent. */
int yk_logo_open(int control, const char *path);
/* True for the plain image. Call this before system calls are restricted. */
bool yk_logo_is_plain(int logo);

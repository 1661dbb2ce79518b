/* logo.h - opens the image that a screen without a source shows. */
#pragma once

/* Returns a plain image if `path` is NULL or cannot be shown; the latter is reported on `control`,
 * the socket to the parent. */
int yk_logo_open(int control, const char *path);

/* path_owner.h - who decides where a path leads. */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

/* Finds who decides what is in `directory`: the first user other than root who owns a directory or
 * a link on the way there, or the directory itself. He can put something else in its place. 0: only
 * root can. False and errno when the directory cannot be reached. */
bool yk_path_owner(const char *directory, uid_t *owner);

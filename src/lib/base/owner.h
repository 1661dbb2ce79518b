/* owner.h - the user for whom root acts. A user who may change a configuration must not gain root's
 * rights with it, so files and commands that it names are opened and started as that user. */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

enum yk_owner_outcome {
    YK_OWNER_GOOD,
    YK_OWNER_DENIED, /* this process may not act as another user; errno says why */
    YK_OWNER_CHANGED /* this process acts for another user already; that cannot be changed */
};

/* Sets the user. To be called before there are threads, and again each time the owner of the
 * configuration is checked. Does nothing unless this process is root and `uid` is not. */
enum yk_owner_outcome yk_owner_set(uid_t uid);

/* Between these two calls, this thread opens, creates and removes files as that user. */
void yk_owner_begin(void);
void yk_owner_end(void);
/* The user as whom this thread opens files. */
uid_t yk_owner_user(void);

/* The user as whom the configuration's commands run. */
uid_t yk_owner_of_commands(void);

/* Gives that user a directory that root has just created. */
void yk_owner_give(const char *path);
/* To be called between fork and exec. Becomes that user for good. False and errno when it fails. */
bool yk_owner_become(void);

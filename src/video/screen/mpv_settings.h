/* mpv_settings.h - reads what the user has set for mpv, in options and in the environment. */
#pragma once

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

/* `start` is "NAME=". The last one counts, as for mpv. NULL: not given. */
static inline const char *yk_mpv_find_option(const char *const *options, size_t count,
                                             const char *start)
{
    const char *value = NULL;

    for (size_t i = 0; i < count; i++) {
        value = strncmp(options[i], start, strlen(start)) == 0 ? options[i] + strlen(start) : value;
    }
    return value;
}

/* An empty variable names no display. */
static inline bool yk_mpv_has_display(const char *variable)
{
    const char *value = getenv(variable);

    return value != NULL && value[0] != '\0';
}

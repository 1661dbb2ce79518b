#include "base/refusal.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

_Bool yk_refuse(struct yk_refusal *why, enum yk_exit exit, const char *format, ...)
{
    va_list arguments;

    why->exit = exit;
    va_start(arguments, format);
    vsnprintf(why->text, sizeof why->text, format, arguments);
    va_end(arguments);
    return 0;
}

void yk_append(char *text, size_t capacity, const char *between, const char *format, ...)
{
    size_t used = strlen(text);
    va_list arguments;

    if (used > 0) {
        snprintf(text + used, capacity - used, "%s", between);
        used = strlen(text);
    }
    va_start(arguments, format);
    vsnprintf(text + used, capacity - used, format, arguments);
    va_end(arguments);
}

void *yk_new(size_t size, struct yk_refusal *why)
{
    void *memory = calloc(1, size);

    if (memory == NULL) {
        yk_refuse(why, YK_EXIT_INTERNAL, "out of memory");
    }
    return memory;
}

_Bool yk_random(void *bytes, size_t size, struct yk_refusal *why)
{
    return getrandom(bytes, size, 0) == (ssize_t)size ||
           yk_refuse(why, YK_EXIT_INTERNAL,
                     "cannot get random numbers from the kernel (%s); try again", strerror(errno));
}

#include "base/refusal.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

/* The remedy is found by its words in the format, so a value with a semicolon stays in the cause. */
void yk_vrefuse(struct yk_refusal *why, enum yk_exit exit, const char *format, va_list arguments)
{
    const char *words = strstr(format, "; ") != NULL ? strstr(format, "; ") : "; ";
    struct yk_refusal made = {.exit = exit};

    vsnprintf(made.text, sizeof made.text, format, arguments);

    const char *end = memmem(made.text, strlen(made.text), words, strcspn(words, "%"));

    made.cause_size = end != NULL ? (size_t)(end - made.text) : strlen(made.text);
    made.remedy = made.cause_size + (end != NULL ? strlen("; ") : 0);
    *why = made;
}

_Bool yk_refuse(struct yk_refusal *why, enum yk_exit exit, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    yk_vrefuse(why, exit, format, arguments);
    va_end(arguments);
    return 0;
}

_Bool yk_blame(struct yk_refusal *why, enum yk_refusal_reason reason, const char *option)
{
    size_t size = option != NULL ? strlen(option) : 0;

    if (size > 0 && strncmp(why->text + why->cause, option, size) == 0 &&
        why->text[why->cause + size] == ':') {
        why->cause += size + strlen(": ");
        why->cause_size -= size + strlen(": ");
    }
    why->reason = reason;
    why->option = option;
    return 0;
}

_Bool yk_blame_errno(struct yk_refusal *why, int error)
{
    why->reason = error == ENOSPC ? YK_REFUSED_FULL : why->reason;
    return 0;
}

_Bool yk_mark_plain(struct yk_refusal *why)
{
    why->has_plain_remedy = 1;
    return 0;
}

char *yk_append(char *text, size_t capacity, const char *between, const char *format, ...)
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
    return text;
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

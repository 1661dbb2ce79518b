#include "diagnosis/path_walk.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "diagnosis/location.h"

__attribute__((format(printf, 5, 0))) static void add(struct yk_walk *walk, const char *name,
                                                      enum yk_verdict verdict, const char *next,
                                                      const char *format, va_list arguments)
{
    assert(walk->checks->count < YK_PATH_CHECKS_MAX);

    struct yk_check *check = &walk->checks->checks[walk->checks->count++];

    *check = (struct yk_check){.name = name, .verdict = verdict};
    vsnprintf(check->text, sizeof check->text, format, arguments);
    snprintf(check->next, sizeof check->next, "%s", next);
}

bool yk_walk_ok(struct yk_walk *walk, const char *name, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    add(walk, name, YK_CHECK_OK, "", format, arguments);
    va_end(arguments);
    return true;
}

bool yk_walk_broken(struct yk_walk *walk, const char *name, const char *next, const char *format,
                    ...)
{
    va_list arguments;

    va_start(arguments, format);
    add(walk, name, YK_CHECK_BROKEN, next, format, arguments);
    va_end(arguments);
    return false;
}

bool yk_walk_unchecked(struct yk_walk *walk, const char *name, const char *next, const char *format,
                       ...)
{
    va_list arguments;

    va_start(arguments, format);
    add(walk, name, YK_CHECK_UNCHECKED, next, format, arguments);
    va_end(arguments);
    return true;
}

bool yk_walk_warning(struct yk_walk *walk, enum yk_verdict verdict, const char *name,
                     const char *next, const char *format, ...)
{
    va_list arguments;

    assert(verdict != YK_CHECK_BROKEN);
    va_start(arguments, format);
    add(walk, name, verdict, next, format, arguments);
    va_end(arguments);
    if (walk->checks->warned == NULL) {
        walk->checks->warned = name;
    }
    return true;
}

void yk_walk_at_node(const struct yk_walk *walk, const struct yk_peer *peer, char *out,
                     const char *command)
{
    bool here = peer == NULL || (peer == walk->consumer && walk->facts->is_here) ||
                peer->source.address.ip[0] == 0;

    if (here) {
        snprintf(out, YK_CHECK_NEXT_MAX, "%s", command);
    } else {
        snprintf(out, YK_CHECK_NEXT_MAX, "on %s: %s", YK_HOST_TEXT(peer), command);
    }
}

void yk_walk_unit_command(const struct yk_walk *walk, const struct yk_peer *peer,
                          const struct yk_id *id, const char *verb, char *out)
{
    char command[YK_CHECK_NEXT_MAX / 2];

    if (peer != NULL && yk_is_appliance(&peer->traits)) {
        snprintf(command, sizeof command,
                 "%s yoke-appliances  # or yoke-agent@%s, if it has its own unit", verb, id->text);
    } else {
        snprintf(command, sizeof command, "%s yoke-agent@%s", verb, id->text);
    }
    yk_walk_at_node(walk, peer, out, command);
}

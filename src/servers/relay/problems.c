#include "relay/problems.h"

#include <stdarg.h>
#include <stdio.h>

void yk_relay_problem_note(struct yk_relay_problems *problems, enum yk_relay_problem kind,
                           yk_time now, const char *format, ...)
{
    bool is_new = now >= problems->kinds[kind].until;
    va_list arguments;

    problems->kinds[kind].until = now + YK_PROBLEM_HOLD;
    va_start(arguments, format);
    vsnprintf(problems->kinds[kind].text, sizeof problems->kinds[kind].text, format, arguments);
    va_end(arguments);
    if (is_new && problems->began != NULL) {
        problems->began(problems->kinds[kind].text);
    }
}

const char *yk_relay_problem_text(const struct yk_relay_problems *problems,
                                  enum yk_relay_problem kind, yk_time now)
{
    return now < problems->kinds[kind].until ? problems->kinds[kind].text : NULL;
}

/* problems.h - what is wrong with the traffic through a relay: the latest sentence of each kind. */
#pragma once

#include "base/refusal.h"
#include "core/wire/types.h"

#define YK_PROBLEM_HOLD \
    (10 * YK_SECOND) /* a problem is over when it has not recurred for this long */

/* The most important first. */
enum yk_relay_problem {
    YK_RELAY_SAME_NAME,
    YK_RELAY_SECOND,
    YK_RELAY_OTHER_KEY,
    YK_RELAY_LOCAL_KEY,
    YK_RELAY_CLOCK,
    YK_RELAY_BEHIND,
    YK_RELAY_TWINS,
    YK_RELAY_ONE_WAY,
    YK_RELAY_UNDELIVERED,
    YK_RELAY_SILENT,
    YK_RELAY_BACKLOG,
    YK_RELAY_UNSENT,
    YK_RELAY_REPLAY,
    YK_RELAY_REPEATED,
    YK_RELAY_OVERSIZE,
    YK_RELAY_JUNK,
    YK_RELAY_PROBLEMS
};

/* Zeroed before use. */
struct yk_relay_problems {
    struct {
        yk_time until;
        char text[YK_REFUSAL_MAX];
    } kinds[YK_RELAY_PROBLEMS];
    void (*began)(const char *text); /* NULL: nobody is told */
};

__attribute__((format(printf, 4, 5))) void yk_relay_problem_note(struct yk_relay_problems *problems,
                                                                 enum yk_relay_problem kind,
                                                                 yk_time now, const char *format,
                                                                 ...);
/* NULL when there is no such problem now. */
const char *yk_relay_problem_text(const struct yk_relay_problems *problems,
                                  enum yk_relay_problem kind, yk_time now);

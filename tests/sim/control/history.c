#include "history.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

struct dice history_dice;

static uint64_t current_seed;
static unsigned long counts[EVENTS];

void history_begin(uint64_t seed)
{
    current_seed = seed;
    history_dice = dice_of(seed, 1);
}

void history_count(enum history_event event, bool has_occurred)
{
    counts[event] += has_occurred;
}

const char *history_print_counts(void)
{
    static const char *const names[] = {
#define EVENT(name) #name,
#include "events.def"
#undef EVENT
    };
    const char *missing = NULL;

    for (size_t i = 0; i < EVENTS; i++) {
        printf("%9lu %s\n", counts[i], names[i]);
        missing = counts[i] == 0 ? names[i] : missing;
    }
    return missing;
}

void history_trace(const char *format, ...)
{
    va_list arguments;

    if (getenv("TRACE") != NULL) {
        printf("%9.3f ", (double)bar.now / 1e9);
        va_start(arguments, format);
        vprintf(format, arguments);
        va_end(arguments);
        printf("\n");
    }
}

void history_fail(const char *law, const char *format, ...)
{
    va_list arguments;

    printf("FAILED %s: ", law);
    va_start(arguments, format);
    vprintf(format, arguments);
    va_end(arguments);
    printf(" at %.3f s; again: make sim-control SEED=%" PRIu64 "\n", (double)bar.now / 1e9,
           current_seed);
    exit(1);
}

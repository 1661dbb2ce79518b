/* history.h - what all histories share: dice, event counts, the trace and the report of a failure. */
#pragma once

#include "unit/control_rig.h"

#define ONE_OF(...) \
    ((const char *[]){__VA_ARGS__})[roll(sizeof(const char *[]){__VA_ARGS__} / sizeof(char *))]

enum history_event {
#define EVENT(name) EVENT_##name,
#include "events.def"
#undef EVENT
    EVENTS
};

extern struct dice history_dice;

static inline int roll(size_t count)
{
    return (int)dice_below(&history_dice, count);
}

static inline bool chance(unsigned per_mille)
{
    return dice_chance(&history_dice, per_mille);
}

void history_begin(uint64_t seed);
void history_count(enum history_event event, bool has_occurred);
/* Returns an event that has not occurred in any history, or NULL. */
const char *history_print_counts(void);

/* Prints a line with the time if $TRACE is set. */
__attribute__((format(printf, 1, 2))) void history_trace(const char *format, ...);
__attribute__((format(printf, 2, 3))) _Noreturn void history_fail(const char *law,
                                                                  const char *format, ...);

/* run_tally.h - sums up the results of a scheduled run's screens. */
#pragma once

#include "control/core/schedules/schedule.h"

struct yk_run_tally {
    enum yk_run_result result;              /* by these results alone */
    size_t total, done, locked, unanswered; /* screens and channels */
    bool has_channels;
    bool names_refusal; /* the text does */
    /* The caller frees these. */
    json_t *refused; /* {SCREEN: true}; those that are not allowed too */
    json_t *causes;  /* for yk_run_channels_check */
};

/* `rights` are the owner's. Appends a summary to `text`. */
struct yk_run_tally yk_run_tally_of(const struct yk_rights *rights, const json_t *results,
                                    char text[YK_REFUSAL_MAX]);

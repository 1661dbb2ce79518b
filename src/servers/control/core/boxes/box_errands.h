/* box_errands.h - requests that the server sends to adopted boxes by itself.
 *
 * An errand is due at each box when the server starts, when the box is adopted or returns, and
 * after yk_box_errand_want. It stays due until it has succeeded, with growing pauses between
 * attempts. A box gets one errand at a time. Boxes take turns, and those that respond go first.
 * Nothing is saved or logged here. */
#pragma once

#include "control/core/model/box_nodes.h"

enum yk_errand_outcome {
    YK_ERRAND_DONE,
    YK_ERRAND_SILENT, /* the box is off or has another key; it may have executed the request */
    YK_ERRAND_REFUSED /* by the box, or by this server before it was sent */
};

struct yk_box_errand {
    /* Sets the verb, and any arguments and piece, which the job then owns. Box, address and secret
     * are set already. False: there is nothing to send, so the errand is no longer due. */
    bool (*prepare)(struct yk_control *control, struct yk_box_job *job);
    /* Follows each attempt; may be NULL. Unless it is done, the reply's `error` has cause and remedy. */
    void (*ended)(struct yk_control *control, const struct yk_box_job *job,
                  enum yk_errand_outcome outcome, const struct yk_box_reply *reply);
};

/* Makes the errand due now, even if it is running. A NULL `box` stands for all. */
void yk_box_errand_want(struct yk_control *control, const struct yk_box_errand *errand,
                        const char *box);

/* True about once a second, and then advances `at`. A busy site needs no extra ticks for that. */
bool yk_box_review_is_due(struct yk_control *control, yk_time *at);

/* To be called in each step, with the same list, which ends with NULL. */
void yk_box_errands_advance(struct yk_control *control, const struct yk_box_errand *const *errands);
bool yk_box_job_is_errand(const struct yk_control *control, uint64_t number);
void yk_box_errands_job_ended(struct yk_control *control, const struct yk_box_results *results);
void yk_box_errands_free(struct yk_control *control);

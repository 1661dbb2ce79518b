/* request_internal.h - what the files of a request (request.h) share. */
#pragma once

#include "cli/request.h"

static inline void yk_request_finish(struct yk_request *operation, enum yk_outcome outcome,
                                     yk_time now)
{
    operation->phase = YK_PHASE_OVER;
    operation->outcome = outcome;
    operation->ended = now;
}

void yk_request_refuse_usage(struct yk_request *operation, enum yk_usage_error usage_error,
                             const struct yk_endpoint_arg *wrong_endpoint, yk_time now);
/* True when every node had the time to announce itself. */
bool yk_request_is_last_chance(const struct yk_request *operation, yk_time now);
/* Makes the request ready when both nodes are known, or when the time to learn of nodes has
 * ended. */
void yk_request_learn(struct yk_request *operation, yk_time now);

/* Binds the tile, if there is one, to the intent that was just written. */
void yk_request_bind_tile(struct yk_request *operation, yk_time now);
/* Updates `needs_tile` after an announcement with the intent's version. */
void yk_request_check_tile(struct yk_request *operation, yk_time now);

/* link_problem.h - explains why the connection to the broker failed. */
#pragma once

#include "relay/link.h"

#define YK_LINK_TIMED_OUT (-1)

/* Fills `link->problem`. `result` is libmosquitto's or YK_LINK_TIMED_OUT, and `error` an errno. */
void yk_link_explain(struct yk_relay_link *link, int result, int error);
/* True if the broker has refused the account or its permission. */
bool yk_link_is_denied(const struct yk_relay_link *link);

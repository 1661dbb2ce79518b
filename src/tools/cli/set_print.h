/* set_print.h - the output of `yoke set`, as text or JSON. */
#pragma once

#include "cli/context.h"
#include "cli/set_request.h"

/* Prints a known node's settings. */
void yk_set_print_settings(const struct yk_peers *peers, const struct yk_peer *peer, bool is_json);
/* Prints each result, explains each kind of failure once, and returns the exit status.
 * `send_error` is the errno of the last send. */
int yk_set_print_results(struct yk_context *context, const struct yk_set_request *requests,
                         size_t count, int send_error, bool is_json);

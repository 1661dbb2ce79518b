/* await.h - waits for nodes whose agents were just started or restarted. */
#pragma once

#include "cli/context.h"

#define YK_ONLINE_LIMIT (15 * YK_SECOND) /* from the start of a service; usual is under a second */

/* Waits until each node has sent an announcement after `since_ns` (wall clock). False and `why` if
 * one does not, or on a signal. */
bool yk_await_online(struct yk_context *context, const struct yk_id *ids, size_t count,
                     int64_t since_ns, struct yk_refusal *why);

/* Returns the likely reason why a node of this host is not online, with a remedy. The text is valid
 * until the next call. */
const char *yk_await_explain(struct yk_context *context, const struct yk_id *id);

/* True for NULL, for a source until it sends or knows why it cannot, and for a switcher's output
 * until it is read. */
bool yk_await_is_starting(const struct yk_peer *peer);
/* Prints `done`, such as "added", with the node's state. Returns the command's exit status. */
int yk_await_report(const struct yk_context *context, const struct yk_peer *peer, const char *done,
                    bool is_paired);

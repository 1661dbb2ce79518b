/* removal_notice.h - tells the site that a node was removed (docs/spec/extensions.md#removed). */
#pragma once

#include "cli/context.h"

/* Finds the node's network, key and peers. It asks this host's agents, so call it before they stop.
 * Returns NULL if this host has no network or key; otherwise the caller closes the context. */
struct yk_context *yk_removal_notice_open(const char *id);
/* A failure is printed as a warning. */
void yk_removal_notice_send(struct yk_context *context, const struct yk_id *node);

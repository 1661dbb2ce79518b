/* desk.h - drafts a desk or a computer: an input node, and the screen or source that it belongs to. */
#pragma once

#include "core/site/peers.h"
#include "setup/draft.h"

/* Completes a new input node once the site is known. Drafts `video` too, unless that node has a file
 * on this host or is online elsewhere; its document then stays NULL. */
bool yk_desk_complete(struct yk_draft *input, struct yk_draft *video, const struct yk_peers *peers,
                      const struct yk_options *options, struct yk_refusal *why);

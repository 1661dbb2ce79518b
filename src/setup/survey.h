/* survey.h - listens to the network before a node is made: is there a site, and does the node fit
 * in? */
#pragma once

#include "cli/context.h"
#include "setup/draft.h"

/* Opens the context of this host's site, with the group joined; the caller closes it. Gives the
 * draft the network and key that it would not get from the site's file. On a host without a key it
 * appends to `plan` that a site is begun. NULL and `why` on an error. */
struct yk_context *yk_survey_open(struct yk_draft *draft, struct yk_plan *plan,
                                  const struct yk_options *options, struct yk_refusal *why);

/* Listens for 3 s, unless an agent of this host knows the site, and gives a source a free group.
 * False and `why` when the host has to join a site first, when its clock is wrong, and when another
 * node has the draft's id, name or stream. */
bool yk_survey(struct yk_context *context, struct yk_draft *draft, struct yk_refusal *why);

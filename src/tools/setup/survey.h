/* survey.h - listens to the network before a node is made: is there a site, and does the node fit
 * in? */
#pragma once

#include "cli/context.h"
#include "setup/draft.h"

/* Refuses a host on which this user cannot add nodes, or on which they would not start. */
bool yk_survey_check_host(const struct yk_options *options, struct yk_refusal *why);

/* Opens the context of this host's site, with the group joined; the caller closes it. Gives the
 * `document` of a new node the network and key that it would not get from the site's file. On a
 * host without a key it appends to `plan` that a site is begun. NULL and `why` on an error. */
struct yk_context *yk_survey_open(json_t *document, struct yk_plan *plan,
                                  const struct yk_options *options, struct yk_refusal *why);

/* Learns the site's nodes from the agents of this host, or by listening for 3 s. */
void yk_survey_learn(struct yk_context *context);
/* The same; false and `why` when the host has to join a site first, or its clock is wrong. */
bool yk_survey_site(struct yk_context *context, struct yk_refusal *why);
/* To be called after `plan` has run: loads the key of a site that it has begun. */
bool yk_survey_load_new_key(struct yk_context *context, const struct yk_plan *plan,
                            struct yk_refusal *why);

/* Gives a source a free group, once the site is known. False and `why` when another node has the
 * draft's id, name or stream. */
bool yk_survey_fit(struct yk_context *context, struct yk_draft *draft, struct yk_refusal *why);

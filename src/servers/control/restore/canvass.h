/* canvass.h - the requests that a restore sends to boxes. */
#pragma once

#include "control/restore/vote.h"

/* Fills in the answers, for ballots that have a box and its key. Changes no box. */
void yk_canvass_ask(struct yk_ballot *ballots, size_t count);
/* Counts boxes that an interrupted yk_canvass_rekey has changed with those that it has not. */
void yk_canvass_reunite(struct yk_ballot *ballots, size_t count, const struct yk_box_key *secret);
/* Gives the boxes that agree with `winner`, which has no token, a new key, and `winner` its token. */
bool yk_canvass_rekey(const struct yk_ballot *ballots, size_t count, struct yk_ballot *winner,
                      const struct yk_box_key *secret, struct yk_refusal *why);

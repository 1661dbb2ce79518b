/* canvass.h - asks the boxes for the site key during a restore. */
#pragma once

#include "control/restore/vote.h"

/* Fills in the answers, for ballots that have a box and its key. Changes no box. */
void yk_canvass_ask(struct yk_ballot *ballots, size_t count);

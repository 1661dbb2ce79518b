/* newer_copy.h - tells the owner of sealed copies that a restore would overwrite. No I/O. */
#pragma once

#include "control/restore/vote.h"

/* Returns the ballot of a box whose copy is newer than `counter`, or NULL. The newest
 * plausible claim comes first, so that a false one cannot hide it. The list `fetched` has the IDs
 * of boxes whose copies were examined already. */
const struct yk_ballot *yk_newer_copy_find(const struct yk_ballot *ballots, size_t count,
                                           json_int_t counter, const json_t *fetched,
                                           json_int_t now_s);
/* Adds a warning to `remark`, and sets `newer_copy`: box, and time_ms if the claim is plausible. */
void yk_newer_copy_report(json_t *outcome, const struct yk_ballot *ballot, const char *name,
                          json_int_t now_s);

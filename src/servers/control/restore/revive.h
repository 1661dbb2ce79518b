/* revive.h - prepares a backup for its new server. */
#pragma once

#include "control/restore/archive.h"

/* Ends its sessions and all that it had not finished, saves `more` {TABLE: {KEY: record}}, and
 * notes that `box` has continued the site in place of `old_box`, which may be NULL. On a host that
 * is no box, both are NULL. */
bool yk_archive_revive(struct yk_archive *archive, json_t *more, const char *box,
                       const char *old_box, struct yk_refusal *why);

/* automatic.h - the automatic backups on this box's disk, as input for a restore. */
#pragma once

#include "control/restore/archive.h"

/* Opens the newest intact one that has an owner. If there is none, its path is "". */
struct yk_archive yk_automatic_open(void);
/* Adds the backup's log to an opened sealed copy of the same site, and its records if those are
 * newer. */
bool yk_automatic_merge(const struct yk_archive *automatic, struct yk_archive *copy,
                        struct yk_refusal *why);

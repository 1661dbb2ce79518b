/* backup_access.h - lets root open the database for a backup or restore, at a path that another user
 * may have chosen (docs/spec/threat-model.md#running-as-root). */
#pragma once

#include "control/database/store_sql.h"

/* Until yk_backup_access_end, this thread opens files as the user who controls the path. False and
 * errno if its folder cannot be reached. */
[[nodiscard]] bool yk_backup_access_as_owner(const char *path);
/* The same for the store's path. Returns a session without a database, which has failed unless that
 * file is a yoke database. */
struct yk_sql_session yk_backup_access_begin(struct yk_store *store, struct yk_refusal *why);
void yk_backup_access_end(void);

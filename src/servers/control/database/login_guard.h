/* login_guard.h - SQL that keeps the record of core/model/logins.h out of plain copies of the
 * database, which an admin downloads. That includes the copies that a server makes after it was
 * rolled back to 0.10.0 or earlier. */
#pragma once

#include "control/core/model/logins.h"

/* The value to store for a record of the kind ?1 with the text ?3. A row that moves between pages
 * can leave its old bytes behind. The spaces push the secrets into overflow pages, which never move,
 * and which "secure_delete" erases. Debian's SQLite has that on by default. */
#define YK_SQL_GUARDED_VALUE "iif(?1 = '" YK_LOGINS "', printf('%4096s', ''), '') || ?3"

#define YK_SQL_DELETE_LOGINS "DELETE FROM records WHERE kind = '" YK_LOGINS "';"
#define YK_SQL_ERASE_LOGINS "PRAGMA secure_delete = ON; " YK_SQL_DELETE_LOGINS

/* Those releases update the stamp in every save, and save before every download. Later releases
 * replace its row instead, so the trigger fires only after a rollback. */
#define YK_SQL_RENEW_STAMP                                                     \
    "CREATE TRIGGER IF NOT EXISTS rollback_ends_logins AFTER UPDATE ON stamp " \
    "BEGIN " YK_SQL_DELETE_LOGINS " END; "                                     \
    "DELETE FROM stamp; INSERT INTO stamp VALUES (random())"

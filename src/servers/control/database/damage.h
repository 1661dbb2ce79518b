/* damage.h - recognizes a damaged database, and asks a first box for its repair. For any thread. */
#pragma once

#include <sqlite3.h>
#include <stdbool.h>

#define YK_DATABASE_BUSY_MS 2000 /* waiting for somebody else's lock */

/* SQLITE_ERROR means that a table is missing, or that stored JSON is malformed. */
static inline bool yk_database_is_damage(int code)
{
    return code == SQLITE_CORRUPT || code == SQLITE_NOTADB || code == SQLITE_ERROR;
}

/* Opens an existing file for writing, with the SQL function is_object(text). That is true for a value
 * that the server can load; SQLite's json_valid also accepts invalid UTF-8. Returns an SQLite result
 * code. Close `*db` in any case. */
int yk_database_open(const char *path, sqlite3 **db);
/* Checks the file's structure and every record. Returns an SQLite result code. */
int yk_database_verify(sqlite3 *db);
/* The same without the log, which can be large. `db` must be from yk_database_open. */
int yk_database_verify_records(sqlite3 *db);

enum yk_database_part { YK_DATABASE_RECORDS, YK_DATABASE_WHOLE };

/* Opens the file, and checks that part thoroughly. A missing file is damaged too. */
int yk_database_verify_file(const char *path, enum yk_database_part part);
bool yk_database_is_on_first_box(const char *path);
/* Creates YK_RESTORE_DAMAGE_MARK if `path` is the database of a first box. */
void yk_database_mark_damaged(const char *path);

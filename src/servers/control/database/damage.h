/* damage.h - recognizes a damaged database, and asks a first box for its repair. For any thread. */
#pragma once

#include <sqlite3.h>
#include <stdbool.h>

/* SQLITE_ERROR means that a table is missing, or that stored JSON is malformed. */
static inline bool yk_database_is_damage(int code)
{
    return code == SQLITE_CORRUPT || code == SQLITE_NOTADB || code == SQLITE_ERROR;
}

/* Defines the SQL function is_object(text), which is true for a value that the server can load.
 * SQLite's json_valid also accepts invalid UTF-8. */
void yk_database_define_is_object(sqlite3 *db);
/* Checks the file's structure and every record. Returns an SQLite result code. */
int yk_database_verify(sqlite3 *db);
/* The same without the log, which can be large. */
int yk_database_verify_records(sqlite3 *db);

enum yk_database_part { YK_DATABASE_RECORDS, YK_DATABASE_WHOLE };

/* Opens the file, and checks that part thoroughly. A missing file is damaged too. */
int yk_database_verify_file(const char *path, enum yk_database_part part);
bool yk_database_is_on_first_box(const char *path);
/* Creates YK_RESTORE_DAMAGE_MARK if `path` is the database of a first box. */
void yk_database_mark_damaged(const char *path);

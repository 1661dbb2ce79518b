#include "control/database/damage.h"

#include <errno.h>
#include <jansson.h>
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"
#include "box/link/restore_files.h"
#include "config/first_box_files.h"

#define RECORDS_LOAD "NOT EXISTS (SELECT 1 FROM records WHERE NOT is_object(value))"
#define RECORDS_INTACT \
    "pragma_integrity_check('records') WHERE integrity_check = 'ok' AND " RECORDS_LOAD

static void is_object(sqlite3_context *context, int count, sqlite3_value **values)
{
    json_t *value = json_loads((const char *)sqlite3_value_text(values[0]), 0, NULL);

    (void)count;
    sqlite3_result_int(context, json_is_object(value));
    json_decref(value);
}

static void define_is_object(sqlite3 *db)
{
    sqlite3_create_function(db, "is_object", 1, SQLITE_UTF8, NULL, is_object, NULL, NULL);
}

int yk_database_open(const char *path, sqlite3 **db)
{
    int code = sqlite3_open_v2(path, db, SQLITE_OPEN_READWRITE, NULL);

    if (code == SQLITE_OK) {
        sqlite3_busy_timeout(*db, YK_DATABASE_BUSY_MS);
        define_is_object(*db);
    }
    return code;
}

/* `sql` returns a row if all is intact. */
static int verify(sqlite3 *db, const char *sql)
{
    sqlite3_stmt *statement = NULL;
    int code = sqlite3_prepare_v2(db, sql, -1, &statement, NULL);

    if (code == SQLITE_OK) {
        code = sqlite3_step(statement);
    }
    sqlite3_finalize(statement);
    if (code == SQLITE_DONE) {
        return SQLITE_CORRUPT;
    }
    return code == SQLITE_ROW ? SQLITE_OK : code;
}

int yk_database_verify(sqlite3 *db)
{
    define_is_object(db);
    return verify(db, "SELECT 1 FROM pragma_quick_check, stamp "
                      "WHERE quick_check = 'ok' AND " RECORDS_LOAD);
}

/* A plain read of a damaged page can silently omit rows. */
int yk_database_verify_records(sqlite3 *db)
{
    return verify(db, "SELECT 1 FROM stamp, " RECORDS_INTACT);
}

/* Naming the log's columns also finds damage to their definitions. */
int yk_database_verify_file(const char *path, enum yk_database_part part)
{
    static const char *const checks[] = {
        [YK_DATABASE_RECORDS] = ("SELECT 1 FROM " RECORDS_INTACT),
        [YK_DATABASE_WHOLE] =
            ("SELECT 1 FROM pragma_integrity_check, stamp WHERE integrity_check = 'ok' "
             "AND NOT EXISTS (SELECT place, request, time, account FROM log WHERE NOT "
             "is_object(value)) AND NOT EXISTS (SELECT request, screen FROM log_screens LIMIT 0)")};
    sqlite3 *db = NULL;
    struct stat facts;

    /* SQLite would delete the journal of an empty file. */
    if (stat(path, &facts) == 0 ? facts.st_size <= 1 : errno == ENOENT) {
        return SQLITE_CORRUPT;
    }

    /* It needs write access to roll back an interrupted save. */
    int code = yk_database_open(path, &db);

    if (code == SQLITE_OK) {
        code = verify(db, checks[part]);
    }
    sqlite3_close(db);
    return code;
}

bool yk_database_is_on_first_box(const char *path)
{
    return strcmp(path, YK_RESTORE_DATABASE) == 0 && yk_file_is_there(YK_FIRST_BOX_FILE);
}

void yk_database_mark_damaged(const char *path)
{
    if (yk_database_is_on_first_box(path)) {
        (void)mknod(YK_RESTORE_DAMAGE_MARK, S_IFREG | 0600, 0);
    }
}

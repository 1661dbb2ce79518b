/* store_sql.h - statements on the open database, and the messages for their errors. */
#pragma once

#include <sqlite3.h>

#include "control/database/store.h"

#define YK_STORE_APPLICATION_ID 2037345125 /* "yoke" */

/* The open database. After the first error nothing more is done with it. */
struct yk_sql_session {
    struct yk_store *store;
    sqlite3 *db;
    struct yk_refusal *why;
    bool is_good;
};

/* Each records an error, unless there is one already. The first returns false; after the other two
 * the file is never touched again. */
bool yk_sql_refuse(struct yk_sql_session *session, const char *cause, const char *remedy);
/* The same for an errno. If access is denied to another user than the service's, it names that. */
bool yk_sql_refuse_file(struct yk_sql_session *session, int error, const char *remedy);
void yk_sql_leave_alone(struct yk_sql_session *session, const char *cause, const char *remedy);
void yk_sql_report_damage(struct yk_sql_session *session, const char *cause);
/* Records the error that SQLite's result `code` stands for, if any. Returns `is_good`. */
bool yk_sql_check(struct yk_sql_session *session, int code);

bool yk_sql_run(struct yk_sql_session *session, const char *sql);
/* `argument` becomes ?1, as JSON; it may be NULL. Returns NULL after an error. */
sqlite3_stmt *yk_sql_prepare(struct yk_sql_session *session, const char *sql,
                             const json_t *argument);
bool yk_sql_next_row(struct yk_sql_session *session, sqlite3_stmt *statement);
/* Runs one statement, and returns the number that it gives first, or 0. */
int64_t yk_sql_ask(struct yk_sql_session *session, const char *sql, const json_t *argument);
/* Returns a column as a new JSON object. Anything else in it counts as damage. */
json_t *yk_sql_object_in(struct yk_sql_session *session, sqlite3_stmt *statement, int column);

#include "control/database/store_sql.h"

#include <errno.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>

#include "base/owner.h"
#include "command/place.h"
#include "control/core/model/values.h"
#include "control/database/backup.h"
#include "control/database/damage.h"

#define SERVICE_USER "yoke-control"
#define OWNER_REMEDY(user)                                                     \
    "check that the file and its directory belong to the server's user (" user \
    ") and have write permission (retrying)"

bool yk_sql_refuse(struct yk_sql_session *session, const char *cause, const char *remedy)
{
    if (session->is_good) {
        session->is_good = yk_refuse(session->why, YK_EXIT_CONFIG, "database %s: %s; %s",
                                     session->store->path, cause, remedy);
    }
    return false;
}

bool yk_sql_refuse_file(struct yk_sql_session *session, int error, const char *remedy)
{
    struct passwd entry, *user = NULL;
    char texts[1024], name[64], named[YK_REFUSAL_MAX];

    snprintf(name, sizeof name, "ID %u", (unsigned)yk_owner_user());
    if (getpwuid_r(yk_owner_user(), &entry, texts, sizeof texts, &user) == 0 && user != NULL) {
        snprintf(name, sizeof name, "%s", user->pw_name);
    }
    snprintf(named, sizeof named, OWNER_REMEDY("%s"), name);
    return yk_sql_refuse(session, strerror(error),
                         error == EACCES && strcmp(name, SERVICE_USER) != 0 ? named : remedy);
}

void yk_sql_leave_alone(struct yk_sql_session *session, const char *cause, const char *remedy)
{
    if (session->is_good) {
        yk_sql_refuse(session, cause, remedy);
        session->store->damage = *session->why;
    }
}

void yk_sql_report_damage(struct yk_sql_session *session, const char *cause)
{
    char advice[YK_REFUSAL_MAX];

    if (session->is_good) {
        yk_backups_advise(session->store->path, advice);
        yk_sql_leave_alone(session, cause, advice);
        yk_database_mark_damaged(session->store->path);
    }
}

bool yk_sql_check(struct yk_sql_session *session, int code)
{
    if (yk_database_is_damage(code)) {
        yk_sql_report_damage(session, "file is damaged (left unmodified)");
    } else if (code == SQLITE_BUSY) {
        yk_sql_refuse(session, "locked by a backup or another process",
                      "try again; if this persists, stop that process");
    } else if (code == SQLITE_CANTOPEN) {
        int error = sqlite3_system_errno(session->db);

        yk_sql_refuse_file(
            session, error,
            error == ENOENT
                ? "check the host and the path, and that its disk is mounted; if the file is lost, "
                  "restore it (retrying)"
                : OWNER_REMEDY(SERVICE_USER));
    } else if (code != SQLITE_OK && code != SQLITE_ROW && code != SQLITE_DONE) {
        yk_sql_refuse(session, sqlite3_errstr(code), "check disk space and permissions (retrying)");
    }
    return session->is_good;
}

bool yk_sql_run(struct yk_sql_session *session, const char *sql)
{
    return session->is_good &&
           yk_sql_check(session, sqlite3_exec(session->db, sql, NULL, NULL, NULL));
}

sqlite3_stmt *yk_sql_prepare(struct yk_sql_session *session, const char *sql,
                             const json_t *argument)
{
    sqlite3_stmt *statement = NULL;

    if (session->is_good &&
        yk_sql_check(session, sqlite3_prepare_v2(session->db, sql, -1, &statement, NULL)) &&
        argument != NULL) {
        yk_sql_check(session, sqlite3_bind_text(statement, 1, json_dumps(argument, YK_CONTROL_DUMP),
                                                -1, free));
    }
    return statement;
}

bool yk_sql_next_row(struct yk_sql_session *session, sqlite3_stmt *statement)
{
    int code = session->is_good ? sqlite3_step(statement) : SQLITE_DONE;

    return yk_sql_check(session, code) && code == SQLITE_ROW;
}

int64_t yk_sql_ask(struct yk_sql_session *session, const char *sql, const json_t *argument)
{
    sqlite3_stmt *statement = yk_sql_prepare(session, sql, argument);
    int64_t number = yk_sql_next_row(session, statement) ? sqlite3_column_int64(statement, 0) : 0;

    sqlite3_finalize(statement);
    return number;
}

json_t *yk_sql_object_in(struct yk_sql_session *session, sqlite3_stmt *statement, int column)
{
    json_t *object = json_loads((const char *)sqlite3_column_text(statement, column), 0, NULL);

    yk_sql_check(session, json_is_object(object) ? SQLITE_OK : SQLITE_CORRUPT);
    return object;
}

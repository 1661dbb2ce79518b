#include "control/boxes/sealing.h"

#include <sqlite3.h>
#include <stdio.h>

#include "base/owner.h"
#include "box/link/sealed.h"
#include "control/core/model/record_types.h"
#include "control/core/model/recovery.h"
#include "control/database/damage.h"

#define MEMBER(table, key, member) \
    "SELECT value ->> '" member "' FROM main.records WHERE kind = '" table "' AND key = '" key "'"

struct snapshot {
    sqlite3 *db;
    int code; /* of the first error */
};

/* Returns the first value of one statement, or "", to be freed with sqlite3_free. */
static char *ask(struct snapshot *snapshot, const char *sql)
{
    sqlite3_stmt *statement = NULL;

    if (snapshot->code == SQLITE_OK) {
        snapshot->code = sqlite3_prepare_v2(snapshot->db, sql, -1, &statement, NULL);
    }

    bool has_row = statement != NULL && sqlite3_step(statement) == SQLITE_ROW;
    char *text = sqlite3_mprintf("%s", has_row ? sqlite3_column_text(statement, 0) : NULL);

    if (statement != NULL) {
        snapshot->code = sqlite3_finalize(statement);
    }
    return text;
}

/* Frees `sql`. */
static void run(struct snapshot *snapshot, char *sql)
{
    if (snapshot->code == SQLITE_OK) {
        snapshot->code =
            sql != NULL ? sqlite3_exec(snapshot->db, sql, NULL, NULL, NULL) : SQLITE_NOMEM;
    }
    sqlite3_free(sql);
}

static char *copying_statements(void)
{
    sqlite3_str *sql = sqlite3_str_new(NULL);

    sqlite3_str_appendall(sql, "INSERT INTO main.stamp SELECT * FROM live.stamp; "
                               "INSERT INTO main.records SELECT * FROM live.records WHERE true");
    for (const struct yk_record_type *type = yk_record_types; type->table != NULL; type++) {
        if (type->ends_at_restore) {
            sqlite3_str_appendf(sql, " AND kind != %Q", type->table);
        }
    }
    return sqlite3_str_finish(sql);
}

/* Damage must not replace the intact copies on the boxes. */
static struct snapshot make_snapshot(const char *database)
{
    struct snapshot snapshot = {0};

    snapshot.code = yk_database_open(":memory:", &snapshot.db);
    run(&snapshot, sqlite3_mprintf("ATTACH %Q AS live; BEGIN", database));
    if (snapshot.code == SQLITE_OK) { /* only `live` has tables yet */
        snapshot.code = yk_database_verify_records(snapshot.db);
    }
    run(&snapshot, ask(&snapshot, "SELECT group_concat(sql, ';') FROM live.sqlite_schema"));
    run(&snapshot, copying_statements());
    run(&snapshot, sqlite3_mprintf("PRAGMA application_id = %z; PRAGMA user_version = %z; COMMIT",
                                   ask(&snapshot, "PRAGMA live.application_id"),
                                   ask(&snapshot, "PRAGMA live.user_version")));
    run(&snapshot, sqlite3_mprintf("DETACH live"));
    return snapshot;
}

static bool seal(struct yk_box_request *request, sqlite3 *db, const struct yk_box_key *key,
                 int64_t counter, struct yk_refusal *why)
{
    sqlite3_int64 size = 0;
    uint8_t *bytes = sqlite3_serialize(db, "main", &size, 0);
    bool good = false;

    if (bytes == NULL) {
        yk_refuse(why, YK_EXIT_NOT_YET, "cannot copy the database: out of memory");
    } else if ((size_t)size > YK_SEALED_MAX - YK_SEALED_OVERHEAD) {
        yk_refuse(why, YK_EXIT_NO,
                  "the database has %lld KiB without its log, and a copy must be below %zu KiB; "
                  "download backups instead",
                  size / 1024, YK_SEALED_MAX / 1024);
    } else {
        request->payload =
            yk_sealed_make(key, counter, (struct yk_box_payload){bytes, (size_t)size});
        request->arguments = json_pack("{s:s}", "psk", yk_sealed_psk(key).hex);
        good = true;
    }
    sqlite3_free(bytes);
    return good;
}

bool yk_sealing_fill(struct yk_box_request *request, const char *database, struct yk_refusal *why)
{
    struct yk_box_key key = {""};

    yk_owner_begin();

    struct snapshot snapshot = make_snapshot(database);
    char *hex = ask(&snapshot, MEMBER(YK_RECOVERY, YK_RECOVERY_CODE, "key"));
    char *record = ask(&snapshot, MEMBER(YK_RECOVERY, YK_RECOVERY_CODE, "$"));
    char *number = ask(&snapshot, MEMBER(YK_RECOVERY_COPY, YK_RECOVERY_SEALED, "counter"));
    int64_t counter = number != NULL ? strtoll(number, NULL, 10) : 0;
    bool good = snapshot.code == SQLITE_OK && yk_text_is(record, "{}"); /* the code is discarded */

    yk_owner_end();
    if (snapshot.code == SQLITE_OK && hex != NULL && yk_box_key_is_valid(hex) && counter > 0) {
        memcpy(key.hex, hex, sizeof key.hex);
        good = seal(request, snapshot.db, &key, counter, why);
    } else if (snapshot.code == SQLITE_OK && !good) {
        snapshot.code = SQLITE_CORRUPT;
    }
    if (snapshot.code != SQLITE_OK) {
        yk_refuse(why, YK_EXIT_NOT_YET, "cannot copy the database: %s",
                  sqlite3_errstr(snapshot.code));
    }
    if (yk_database_is_damage(snapshot.code)) {
        yk_database_mark_damaged(database);
    }
    sqlite3_free(record);
    sqlite3_free(hex);
    sqlite3_free(number);
    sqlite3_close(snapshot.db);
    return good;
}

#include "control/database/store_log.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/clock.h"
#include "command/place.h"
#include "control/core/calls/log_search.h"
#include "control/core/model/values.h"

#define QUERY_TIME (500 * YK_MS) /* saves wait meanwhile */
#define QUERY_BYTES (1024 * 1024)
/* The database, its five backups and the space for the next take eight times this. Uploads leave
 * 256 MiB of a box's disk free. */
#define BOX_BYTES (INT64_C(24) << 20)

/* ---- the log clock: a row of the store's own among the records */

/* Without that row, the last entry of the log is the last time that is known. */
static struct yk_log_clock read_clock(struct yk_sql_session *session)
{
    int64_t last_ms =
        yk_sql_ask(session, "SELECT time * 1000 FROM log ORDER BY place DESC LIMIT 1", NULL);
    struct yk_log_clock clock =
        yk_log_clock_at(last_ms > 0 ? last_ms : session->store->now.wall_ms);
    sqlite3_stmt *statement = yk_sql_prepare(
        session, "SELECT value FROM records WHERE kind = 'store' AND key = 'clock'", NULL);
    json_t *saved =
        yk_sql_next_row(session, statement) ? yk_sql_object_in(session, statement, 0) : NULL;

    if (saved != NULL) {
        clock = (struct yk_log_clock){.trusted = yk_integer_of(saved, "trusted"),
                                      .last_wall = yk_integer_of(saved, "last_wall"),
                                      .candidate = yk_integer_of(saved, "candidate"),
                                      .probation = yk_integer_of(saved, "probation"),
                                      .jump = yk_integer_of(saved, "jump")};
    }
    json_decref(saved);
    sqlite3_finalize(statement);
    return clock;
}

struct yk_log_clock yk_store_log_advance_clock(struct yk_sql_session *session)
{
    const struct yk_store *store = session->store;
    struct yk_log_clock clock = read_clock(session);
    json_t *saved;

    yk_log_clock_advance(&clock, &store->now, store->now.monotonic_ms - store->saved_at_ms);
    saved =
        json_pack("{s:I, s:I, s:I, s:I, s:I}", "trusted", (json_int_t)clock.trusted, "last_wall",
                  (json_int_t)clock.last_wall, "candidate", (json_int_t)clock.candidate,
                  "probation", (json_int_t)clock.probation, "jump", (json_int_t)clock.jump);
    yk_sql_ask(session, "REPLACE INTO records VALUES ('store', 'clock', ?1)", saved);
    json_decref(saved);
    return clock;
}

/* ---- saving */

/* Rows of problems have negative places and all others positive ones, so that each kind is counted
 * and pruned by itself. A range excludes both its ends. */
static const struct range {
    json_int_t low, high;
} activity = {0, INT64_C(1) << 52}, problems = {-(INT64_C(1) << 52), 0};

#define IN_RANGE "place > (?1 ->> 'low') AND place < (?1 ->> 'high')"

/* A few at a time, so that no save takes long. A row that follows a current one is not old,
 * whatever its time says: the clock was behind. */
static void prune(struct yk_sql_session *session, const struct yk_log_clock *clock,
                  struct range range)
{
    const struct yk_store *store = session->store;
    json_t *limits = json_pack(
        "{s:I, s:I, s:I, s:I, s:I}", "low", range.low, "high", range.high, "rows", store->log_rows,
        "cutoff", (json_int_t)yk_log_clock_cutoff(clock, &store->now, store->log_days) / 1000,
        "now", (json_int_t)store->now.wall_ms / 1000 + 1);

    yk_sql_ask(session,
               "DELETE FROM log WHERE place IN (SELECT place FROM log WHERE " IN_RANGE
               " ORDER BY place LIMIT 1000) AND place <= (SELECT place FROM log WHERE " IN_RANGE
               " ORDER BY place DESC LIMIT 1) - (?1 ->> 'rows')",
               limits);
    yk_sql_ask(session,
               "WITH oldest AS (SELECT place, time FROM log WHERE " IN_RANGE
               " AND time <= (?1 ->> 'now') ORDER BY place LIMIT 100) "
               "DELETE FROM log WHERE place IN (SELECT place FROM oldest WHERE place < "
               "(SELECT coalesce(min(place), 9e18) FROM oldest WHERE time >= (?1 ->> 'cutoff')))",
               limits);
    json_decref(limits);
}

/* A row is indexed by a source only if that is to blame for its problem, or changes its channel. */
static void index_rows(struct yk_sql_session *session, const json_t *rows)
{
    yk_sql_ask(
        session,
        "WITH r AS MATERIALIZED (SELECT value ->> 'request' AS request, value FROM json_each(?1)) "
        "INSERT OR IGNORE INTO log_screens SELECT r.request, l.value ->> 'screen' FROM r, "
        "json_each(r.value, '$.lines') l UNION ALL SELECT r.request, s.value FROM r, "
        "json_each(r.value, '$.lines') l, json_each(l.value, '$.screens') s "
        "UNION ALL SELECT r.request, l.value ->> 'id' FROM r, "
        "json_each(r.value, '$.problem.screens') l UNION ALL SELECT r.request, l.value ->> 'id' "
        "FROM r, json_each(r.value, '$.problem.nodes') l",
        rows);
}

/* If our clock is behind the nodes', theirs decides when the row expires. */
static void save_rows(struct yk_sql_session *session, json_t *rows)
{
    sqlite3_stmt *statement =
        yk_sql_prepare(session,
                       "INSERT INTO log (place, request, time, account, value) "
                       "VALUES (coalesce((SELECT place FROM "
                       "log WHERE place > ?2 AND place < ?3 ORDER BY place DESC "
                       "LIMIT 1), ?2) + 1, ?1 ->> 'request', "
                       "(?1 ->> 'time') - min(coalesce(?1 ->> 'clock_ahead_ms', 0), "
                       "0) / 1000.0, ?1 ->> 'account', ?1) "
                       "ON CONFLICT (request) DO UPDATE SET value = excluded.value",
                       NULL);
    const char *key;
    json_t *row;

    json_object_foreach (rows, key, row) {
        struct range range = json_object_get(row, "problem") != NULL ? problems : activity;

        if (session->is_good &&
            yk_sql_check(session, sqlite3_bind_text(statement, 1, json_dumps(row, YK_CONTROL_DUMP),
                                                    -1, free))) {
            sqlite3_bind_int64(statement, 2, range.low);
            sqlite3_bind_int64(statement, 3, range.high);
            yk_sql_next_row(session, statement);
            sqlite3_reset(statement);
        }
    }
    sqlite3_finalize(statement);
    index_rows(session, rows);
}

static int64_t used_bytes(struct yk_sql_session *session)
{
    return yk_sql_ask(session,
                      "SELECT (page_count - freelist_count) * page_size "
                      "FROM pragma_page_count, pragma_freelist_count, pragma_page_size",
                      NULL);
}

/* A database that is over the limit keeps its size, so that only new rows displace old ones. That
 * size is remembered, because each save frees a little more than it needs. */
static int64_t allowed_bytes(struct yk_sql_session *session)
{
    struct yk_store *store = session->store;
    int64_t used = used_bytes(session);

    if (store->size_limit == 0 && session->is_good) {
        store->size_limit = MAX(BOX_BYTES, used);
    }
    return MAX(store->size_limit, used);
}

/* The newest row stays: its number tells whether a backup is due. */
static bool delete_oldest(struct yk_sql_session *session)
{
    return yk_sql_run(session, "DELETE FROM log WHERE request = (SELECT min(request) FROM log) "
                               "AND request < (SELECT max(request) FROM log)") &&
           sqlite3_changes(session->db) > 0;
}

void yk_store_log_save(struct yk_sql_session *session, json_t *rows,
                       const struct yk_log_clock *clock)
{
    bool may_delete = session->store->limits_size;
    int64_t allowed = may_delete ? allowed_bytes(session) : 0;

    save_rows(session, rows);
    prune(session, clock, activity);
    prune(session, clock, problems);
    while (may_delete && used_bytes(session) > allowed) {
        may_delete = delete_oldest(session);
    }
}

/* ---- searching */

/* Every row is given, with whether it fits, so that the search can end when its time is over. A
 * problem fits `since` unless it had ended by then. */
static const char query_sql[] =
    "SELECT request, CASE WHEN (?1 ->> 'problems' IS NULL OR (?1 ->> 'problems') = (place < 0)) "
    "AND (?1 ->> 'account' IS NULL OR account = ?1 ->> 'account') "
    "AND ((?1 -> 'screens' IS NULL AND ?1 -> 'sources' IS NULL) OR EXISTS (SELECT 1 FROM "
    "log_screens s WHERE s.request = log.request AND (+s.screen IN "
    "(SELECT value FROM json_each(?1, '$.screens')) OR +s.screen IN "
    "(SELECT value FROM json_each(?1, '$.sources'))))) "
    "AND (time >= coalesce(?1 ->> 'since', 0) OR (place < 0 AND "
    "coalesce(value ->> '$.problem.ended', 9e18) >= ?1 ->> 'since')) THEN value END FROM log "
    "WHERE request BETWEEN coalesce(?1 ->> 'request', (?1 ->> 'after') + 1, 0) "
    "AND coalesce(?1 ->> 'request', (?1 ->> 'before') - 1, 9e18) ORDER BY request DESC";

json_t *yk_store_log_search(struct yk_sql_session *session, json_t *query)
{
    json_t *filter = json_object_get(query, "filter"), *conditions = json_copy(query);
    size_t limit = (size_t)json_number_value(json_object_get(query, "limit")), bytes = 0;
    yk_time until = yk_now() + QUERY_TIME;
    json_t *rows = json_array();
    sqlite3_stmt *statement;
    json_int_t last = 0;
    bool has_more;

    json_object_del(conditions, "filter"); /* it can be large, and SQLite has no use for it */
    statement = yk_sql_prepare(session, query_sql, conditions);
    json_decref(conditions);
    while ((has_more = yk_sql_next_row(session, statement)) && json_array_size(rows) < limit &&
           bytes < QUERY_BYTES && (last == 0 || yk_now() < until)) {
        json_t *row = sqlite3_column_type(statement, 1) != SQLITE_NULL
                          ? yk_sql_object_in(session, statement, 1)
                          : NULL;

        last = sqlite3_column_int64(statement, 0);
        if (row != NULL && (filter == NULL || yk_log_filter_matches(filter, row))) {
            json_array_append(rows, row);
            bytes += (size_t)sqlite3_column_bytes(statement, 1);
        }
        json_decref(row);
    }
    sqlite3_finalize(statement);
    return json_pack("{s:o, s:o*}", "rows", rows, "before", has_more ? json_integer(last) : NULL);
}

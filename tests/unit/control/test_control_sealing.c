/* What a `keep` request takes from the database. */
#include <sqlite3.h>
#include <stdlib.h>
#include <unistd.h>

#include "box/link/sealed.h"
#include "control/boxes/sealing.h"
#include "control/database/store.h"
#include "lib/suite.h"

#define KEY "5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a"

static void execute(const char *path, const char *sql)
{
    sqlite3 *db = NULL;

    ck_assert_int_eq(sqlite3_open(path, &db), SQLITE_OK);
    ck_assert_int_eq(sqlite3_exec(db, sql, NULL, NULL, NULL), SQLITE_OK);
    sqlite3_close(db);
}

static bool holds(struct yk_box_payload bytes, const char *text)
{
    return memmem(bytes.bytes, bytes.size, text, strlen(text)) != NULL;
}

static char folder[SUITE_FOLDER_MAX], path[64];

static void create_database(void)
{
    json_t *load = json_pack("{s:b}", "load", true);
    struct yk_refusal why;

    suite_make_folder(folder);
    snprintf(path, sizeof path, "%s/it's.db", folder);
    json_decref(yk_store_do(&(struct yk_store){.path = path}, load, &why));
    execute(path, "INSERT INTO records VALUES ('recovery', 'code', json_object('key', '" KEY "')), "
                  "('recovery_copy', 'sealed', json_object('counter', 7)), "
                  "('rooms', 'Terrace', '{}'), ('sessions', 'a-digest', '{}');"
                  "INSERT INTO log VALUES (1, 1, 1, 'a-visitor', hex(zeroblob(3000000)))");
    json_decref(load);
}

START_TEST(a_copy_has_no_log_a_size_limit_and_no_discarded_key)
{
    struct yk_box_request request = {0};
    struct yk_refusal why;

    create_database();
    ck_assert_msg(yk_sealing_fill(&request, path, &why), "%s", why.text);

    struct yk_box_payload copy = yk_sealed_open(&(struct yk_box_key){KEY}, request.payload);

    ck_assert_int_eq(yk_sealed_counter(request.payload), 7);
    ck_assert(holds(copy, "Terrace") && !holds(copy, "a-digest") && !holds(copy, "a-visitor"));
    free(copy.bytes);
    yk_box_request_clear(&request);

    execute(path, "INSERT INTO records SELECT 'salvos', 'large', json_object('a', value) FROM log");
    ck_assert(!yk_sealing_fill(&request, path, &why));
    ck_assert_ptr_nonnull(strstr(why.text, "below 4096 KiB; download backups"));

    execute(path, "UPDATE records SET value = '{}' WHERE kind = 'recovery'");
    ck_assert(yk_sealing_fill(&request, path, &why));
    ck_assert(request.payload.size == 0 && request.arguments == NULL);

    ck_assert_int_eq(unlink(path), 0);
    ck_assert(!yk_sealing_fill(&request, path, &why)); /* an erasure would lose the last copies */
    ck_assert_int_eq(rmdir(folder), 0);
}
END_TEST

START_TEST(damage_neither_replaces_nor_erases_a_copy)
{
    static const char *const damages[] = {
        "UPDATE records SET value = '{' WHERE kind = 'rooms'",
        "UPDATE records SET value = '{\"name\":\"' || x'ff' || '\"}' WHERE kind = 'rooms'",
        "UPDATE records SET value = replace(value, '5a', '5?')",
        "UPDATE records SET value = replace(value, 'key', 'kez')",
        "DELETE FROM records WHERE kind = 'recovery'",
        ("CREATE TABLE empty (a); PRAGMA writable_schema = ON; UPDATE sqlite_schema SET rootpage = "
         "(SELECT rootpage FROM sqlite_schema WHERE name = 'empty') WHERE name = 'records'"),
        "DROP TABLE stamp"};

    for (size_t i = 0; i < sizeof damages / sizeof *damages; i++) {
        struct yk_box_request request = {0};
        struct yk_refusal why;

        create_database();
        execute(path, damages[i]);
        ck_assert_msg(!yk_sealing_fill(&request, path, &why), "%s", damages[i]);
        ck_assert_ptr_nonnull(strstr(why.text, "cannot copy the database"));
        ck_assert(unlink(path) == 0 && rmdir(folder) == 0);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_copy_has_no_log_a_size_limit_and_no_discarded_key,
                                  damage_neither_replaces_nor_erases_a_copy, NULL};

    return suite_main("control sealing", tests);
}

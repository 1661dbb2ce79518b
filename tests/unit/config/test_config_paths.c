/* Relative paths outside a node's configuration; tests/netns/legacy_paths.py covers nodes. */
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "config/config_paths.h"
#include "lib/suite.h"

static void expect_database(const char *name, bool in_working_directory, const char *expected)
{
    json_t *root = json_pack("{s:s}", "database", name);

    if (in_working_directory) {
        ck_assert(close(open(name, O_WRONLY | O_CREAT | O_CLOEXEC, 0600)) == 0);
    }
    yk_config_resolve_paths("etc/control.json", root, NULL);
    unlink(name);
    ck_assert_str_eq(json_string_value(json_object_get(root, "database")), expected);
    json_decref(root);
}

START_TEST(a_database_stays_where_it_was_created)
{
    char directory[SUITE_FOLDER_MAX];
    int previous = open(".", O_PATH | O_CLOEXEC);

    ck_assert_int_eq(chdir(suite_make_folder(directory)), 0);
    expect_database("a.db", true, "etc/a.db");
    expect_database("\u00e9.db", false, "etc/\u00e9.db");
    expect_database("\u00e9.db", true, "./\u00e9.db");
    ck_assert(fchdir(previous) == 0 && close(previous) == 0 && rmdir(directory) == 0);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_database_stays_where_it_was_created, NULL};

    return suite_main("config_paths", tests);
}

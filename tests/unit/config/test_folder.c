#include "config/folder.h"

#include "base/file.h"
#include "lib/suite.h"
#include "unit/files.h"

static struct yk_folder_list list;
static struct yk_refusal why;

START_TEST(node_files_are_listed_in_natural_order)
{
    files_text("tv-10.json", "");
    files_text("tv-2.json", "");
    ck_assert(yk_folder_list(&list, files_path(""), &why));
    ck_assert_uint_eq(list.count, 2);
    ck_assert_str_eq(list.paths[0], files_path("tv-2.json"));
    ck_assert_str_eq(list.paths[1], files_path("tv-10.json"));
    ck_assert_uint_eq(list.ignored, 0);
    yk_folder_list_free(&list);
}
END_TEST

START_TEST(backups_are_counted_and_hidden_files_are_not)
{
    static const char *const names[] = {"a.json",     "a.json~",         "a.json.bak",  "#a.json#",
                                        "a (1).json", "a.json.dpkg-old", ".a.json.swp", "._a.json"};

    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        files_text(names[i], "");
    }
    ck_assert(yk_folder_list(&list, files_path(""), &why));
    ck_assert_uint_eq(list.count, 1);
    ck_assert_str_eq(yk_file_base(list.paths[0]), "a.json");
    ck_assert_uint_eq(list.ignored, 5);
    ck_assert_str_eq(list.ignored_names, "#a.json#, a (1).json, a.json.bak, ...");
    yk_folder_list_free(&list);
}
END_TEST

START_TEST(a_missing_folder_is_refused)
{
    ck_assert(!yk_folder_list(&list, files_path("none"), &why));
    ck_assert_int_eq(why.exit, YK_EXIT_CONFIG);
    ck_assert_ptr_nonnull(strstr(why.text, "/none: cannot be read: No such file"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        node_files_are_listed_in_natural_order,
        backups_are_counted_and_hidden_files_are_not,
        a_missing_folder_is_refused,
        NULL,
    };

    return suite_main("folder", tests);
}

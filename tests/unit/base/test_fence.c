#include "base/fence.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/suite.h"
#include "unit/files.h"
#include "unit/spawn_rig.h"

#define MOST 512

/* Runs a script in a fenced shell, with `place` as its $0. Gives the exit
 * status; -1: exec failed. */
static int run(const char *script, const char *place)
{
    const char *const argv[] = {"/bin/sh", "-c", script, place, NULL};

    return spawn_status(argv, &YK_SPAWN_STREAM);
}

/* The script runs in the test's directory. */
static void expect(const char *script, bool wanted)
{
    char text[MOST];

    snprintf(text, sizeof text, "exec >/dev/null 2>&1; cd \"$0\" && %s", script);
    ck_assert_msg((run(text, files_path(".")) == 0) == wanted, "%s: wanted %s", script,
                  wanted ? "success" : "a refusal");
}

/* Makes a forbidden directory with a key and a state file, and an allowed one beside it. */
static void fence_only(const char *const files[], size_t count)
{
    yk_fence_close("/run/yoke");
    yk_fence_add(files, count);
}

static void make_folders(void)
{
    const char *files[] = {NULL, "", NULL};

    mkdir(files_path("closed"), 0755);
    mkdir(files_path("closed/below"), 0755);
    mkdir(files_path("open"), 0755);
    files_text("closed/key", "secret");
    files_text("open/file", "text");
    files[0] = files_path("closed/key");
    fence_only(files, sizeof files / sizeof *files);
}

static bool has_fence(void)
{
    if (yk_fence_absent() != 0) {
        suite_skip(SUITE_NEEDS_LANDLOCK);
    }
    return yk_fence_absent() == 0;
}

START_TEST(a_file_of_a_closed_folder_is_neither_read_nor_changed)
{
    make_folders();
    if (has_fence()) {
        expect("cat closed/key", false);
        expect("echo x >closed/key", false);
        expect("rm -f closed/key", false);
        expect("echo x >closed/new", false);
        expect("echo x >closed/below/new", false);
        expect("mv -f open/file closed/key", false);
        expect("ln closed/key open/link", false);
        expect("mv closed open/moved", false);
    }
}
END_TEST

START_TEST(everything_beside_it_works_as_before)
{
    make_folders();
    expect("cat open/file", true);
    expect("echo x >open/new", true);
    expect("mkdir -p open/a/b && echo x >open/a/b/c", true);
    expect("mv open/new open/a", true);
    expect("ls -d closed", true);
    expect("ls / /etc /tmp", true);
    expect("cat /etc/passwd /proc/self/status", true);
}
END_TEST

START_TEST(a_folder_is_closed_under_all_its_names)
{
    const char *files[1];

    make_folders();
    ck_assert_int_eq(symlink("closed", files_path("link")), 0);
    ck_assert_int_eq(symlink("../closed/key", files_path("open/key")), 0);
    if (!has_fence()) {
        return;
    }
    expect("cat link/key", false);
    expect("cat open/key", false);
    files[0] = files_path("link/key"); /* a link in the path: its target is forbidden */
    fence_only(files, 1);
    expect("cat closed/key", false);
    files[0] = files_path("open/key"); /* a file that is a link: both directories are forbidden */
    fence_only(files, 1);
    expect("cat closed/key", false);
    expect("cat open/file", false);
}
END_TEST

START_TEST(one_closed_folder_may_lie_in_another)
{
    const char *files[2];

    make_folders();
    files_text("closed/below/key", "secret");
    files[0] = files_path("closed/below/key");
    files[1] = files_path("closed/key");
    fence_only(files, 2);
    if (has_fence()) {
        expect("cat closed/below/key", false);
        expect("cat closed/key", false);
    }
    expect("cat open/file", true);
}
END_TEST

START_TEST(a_script_that_is_named_runs_in_a_closed_folder)
{
    make_folders();
    files_text("closed/script", "exit 0\n");
    ck_assert_int_eq(chmod(files_path("closed/script"), 0644), 0);
    ck_assert_int_eq(run(". \"$0\"", files_path("closed/script")), 0);
    if (has_fence()) {
        /* A key has mode 0600, so naming it as an argument does not allow it. */
        ck_assert_int_ne(run("cat \"$0\" 2>/dev/null", files_path("closed/key")), 0);
        ck_assert_int_ne(run("exec 2>/dev/null; echo x >\"$0\"", files_path("closed/script")), 0);
    }
}
END_TEST

START_TEST(what_the_process_starts_is_fenced_too)
{
    make_folders();
    if (has_fence()) {
        expect("sh -c 'setsid cat closed/key'", false);
    }
}
END_TEST

START_TEST(a_folder_that_is_not_there_closes_nothing_else)
{
    make_folders();
    yk_fence_close("/absent");
    expect("cat closed/key", true);
}
END_TEST

START_TEST(other_processes_are_not_fenced)
{
    const char *argv[] = {"sh", "-c", "cat \"$0\" >/dev/null", NULL, NULL};

    make_folders();
    argv[3] = files_path("closed/key");
    ck_assert_int_eq(spawn_status(argv, &YK_SPAWN_SERVER), 0);
}
END_TEST

START_TEST(only_the_given_folder_is_open_in_a_closed_one)
{
    const char *const argv[] = {"/bin/sh", "-c",
                                "cd \"$0\" && exec 2>/dev/null && echo x >below/new && ! cat key",
                                strdupa(files_path("closed")), NULL};
    struct yk_spawn_how how = YK_SPAWN_STREAM;

    make_folders();
    ck_assert_int_eq(symlink("../closed", files_path("open/link")), 0);
    if (has_fence()) {
        how.folder = files_path("closed/below");
        ck_assert_int_eq(spawn_status(argv, &how), 0);
        how.folder = files_path("open/link");
        ck_assert_int_eq(spawn_status(argv, &how), 2); /* the redirection fails */
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_file_of_a_closed_folder_is_neither_read_nor_changed,
        everything_beside_it_works_as_before,
        a_folder_is_closed_under_all_its_names,
        one_closed_folder_may_lie_in_another,
        a_script_that_is_named_runs_in_a_closed_folder,
        what_the_process_starts_is_fenced_too,
        a_folder_that_is_not_there_closes_nothing_else,
        other_processes_are_not_fenced,
        only_the_given_folder_is_open_in_a_closed_one,
        NULL,
    };

    return suite_main("fence", tests);
}

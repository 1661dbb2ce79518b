/* suite.h - the main of a unit test program: one suite, one list of tests. */
#pragma once

#include <check.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* True for a test that $TESTS_SKIPPED, names with blanks between them, says not to run. */
static inline int suite_skips(const char *name)
{
    const char *left = getenv("TESTS_SKIPPED");

    while (left != NULL && *left != 0) {
        size_t size = strcspn(left, " ");

        if (size == strlen(name) && strncmp(left, name, size) == 0) {
            return 1;
        }
        left += size + strspn(left + size, " ");
    }
    return 0;
}

/* Reports that the running test ends early; tests/run counts it as skipped. `why`: cause; remedy. */
static inline void suite_skip(const char *why)
{
    printf("skip %s: %s\n", tcase_name(), why);
    fflush(stdout);
}

/* skips.py reads these for the Python suites. */
#define SUITE_NEEDS_ROOT "requires a second user; run as root"
#define SUITE_NEEDS_LANDLOCK \
    "Landlock is unavailable; use Linux 5.13 or later, with landlock in lsm="
#define SUITE_NEEDS_SYSCTL \
    "cannot change network settings in /proc/sys; mount it writable, or run outside the container"
#define SUITE_NEEDS_SHARED \
    "requires an independent implementation; set YOKE_SHARED to its directory"

/* True, with a reported skip, unless the test runs as root. */
static inline int suite_lacks_root(void)
{
    if (geteuid() != 0) {
        suite_skip(SUITE_NEEDS_ROOT);
    }
    return geteuid() != 0;
}

/* The same unless the test can change the settings of its network namespace. */
static inline int suite_lacks_sysctl(void)
{
    int is_denied = access("/proc/sys/net/ipv4/ip_forward", W_OK) != 0;

    if (is_denied) {
        suite_skip(SUITE_NEEDS_SYSCTL);
    }
    return is_denied;
}

/* The factor for time limits: $YOKE_TEST_MARGIN, as in lab.py. */
static inline int suite_margin(void)
{
    const char *text = getenv("YOKE_TEST_MARGIN");

    return text != NULL && atoi(text) > 1 ? atoi(text) : 1;
}

#define SUITE_FOLDER_MAX 32
#define SUITE_FOLDER_PREFIX "/tmp/yoke-%d-" /* with the process ID of the runner */

/* Creates a folder that the running test removes at its end. After a failure it stays, and
 * suite_main names it. */
static inline char *suite_make_folder(char path[SUITE_FOLDER_MAX])
{
    snprintf(path, SUITE_FOLDER_MAX, SUITE_FOLDER_PREFIX "XXXXXX", (int)getppid());
    ck_assert_ptr_nonnull(mkdtemp(path));
    return path;
}

static inline void suite_print_folders(void)
{
    char pattern[SUITE_FOLDER_MAX];
    glob_t found;

    snprintf(pattern, sizeof pattern, SUITE_FOLDER_PREFIX "*", (int)getpid());
    if (glob(pattern, 0, NULL, &found) == 0) {
        for (size_t i = 0; i < found.gl_pathc; i++) {
            printf("A failed test's files are in %s\n", found.gl_pathv[i]);
        }
        globfree(&found);
    }
}

/* Runs `tests`, which end with NULL, each in a process of its own (Check's default); gives the exit
 * status of the program. $CK_RUN_CASE selects one test by its name. */
static inline int suite_main(const char *name, const TTest *const *tests)
{
    Suite *suite = suite_create(name);
    const char *chosen = getenv("CK_RUN_CASE");
    SRunner *runner;
    int failed;

    for (; *tests != NULL; tests++) {
        if (suite_skips((*tests)->name)) {
            printf("skip %s\n", (*tests)->name);
        } else {
            TCase *tcase = tcase_create((*tests)->name);

            tcase_add_test(tcase, *tests);
            suite_add_tcase(suite, tcase);
        }
    }
    runner = srunner_create(suite);
    if (chosen != NULL && !suite_tcase(suite, chosen)) {
        printf("CK_RUN_CASE: no test is named %s; see the list in this program's main\n", chosen);
        failed = 1;
    } else {
        srunner_run_all(runner, CK_NORMAL);
        failed = srunner_ntests_failed(runner);
    }
    if (failed > 0) {
        suite_print_folders();
    }
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

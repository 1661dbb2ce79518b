/* suite.h - the main of a unit test program: one suite, one list of tests. */
#pragma once

#include <check.h>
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

/* The factor for time limits: $YOKE_TEST_MARGIN, as in lab.py. */
static inline int suite_margin(void)
{
    const char *text = getenv("YOKE_TEST_MARGIN");

    return text != NULL && atoi(text) > 1 ? atoi(text) : 1;
}

/* Runs `tests`, which end with NULL, each in a process of its own (Check's default); gives the exit
 * status of the program. */
static inline int suite_main(const char *name, const TTest *const *tests)
{
    Suite *suite = suite_create(name);
    TCase *tcase = tcase_create(name);
    SRunner *runner;
    int failed;

    for (; *tests != NULL; tests++) {
        if (suite_skips((*tests)->name)) {
            printf("skip %s\n", (*tests)->name);
        } else {
            tcase_add_test(tcase, *tests);
        }
    }
    suite_add_tcase(suite, tcase);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* Which pages of a PDF play, and when bad ones are retried. */
#include "encoder/file/page_results.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "encoder/file/file_error.h"
#include "lib/suite.h"

#define RETRY_AT 60

/* The real one needs libav. */
void yk_fail_file(struct yk_failure *failure, const char *path, int error)
{
    snprintf(failure->cause, sizeof failure->cause, "%s: %d", path, error);
}

/* A character for each page: "+" is good, "-" bad and "?" untried. Page N fails with -N. */
static struct yk_page_results *results_of(const char *pages)
{
    struct yk_page_results *results = yk_page_results_new((int)strlen(pages));

    for (int i = 0; i < (int)strcspn(pages, "?"); i++) {
        yk_page_results_record(results, i, pages[i] == '+' ? 0 : -1 - i, RETRY_AT);
    }
    return results;
}

static const char *warning_of(const struct yk_page_results *results)
{
    static struct yk_failure failure;

    return yk_page_results_failed(results, "menu", &failure) ? failure.cause : "";
}

START_TEST(only_the_page_after_a_bad_one_is_checked_ahead)
{
    struct yk_page_results *results = results_of("+-???");

    ck_assert_int_eq(yk_page_results_next(results, 1), 2);
    ck_assert_int_eq(yk_page_results_next(results, 3), YK_NO_PAGE);
    ck_assert_int_eq(yk_page_results_due(results, 0), 2);
    yk_page_results_record(results, 2, 0, RETRY_AT);
    ck_assert_int_eq(yk_page_results_due(results, 0), YK_NO_PAGE);
    ck_assert(!yk_page_results_is_doubtful(results, 3));
    free(results);
}
END_TEST

START_TEST(a_page_that_stays_bad_does_not_keep_others_from_returning)
{
    struct yk_page_results *results = results_of("---");

    ck_assert(!yk_page_results_has_good(results));
    ck_assert_int_eq(yk_page_results_due(results, RETRY_AT), 0);
    yk_page_results_record(results, 0, -1, RETRY_AT + 1);
    ck_assert_int_eq(yk_page_results_due(results, RETRY_AT), YK_NO_PAGE);
    for (int page = 1; page < 3; page++) {
        ck_assert_str_eq(warning_of(results), "menu: page 1 and others: -1");
        ck_assert_int_eq(yk_page_results_due(results, RETRY_AT + 1), page);
        yk_page_results_record(results, page, 0, INT64_MAX);
    }
    ck_assert_str_eq(warning_of(results), "menu: page 1: -1");
    ck_assert_int_eq(yk_page_results_next(results, 0), 1);
    free(results);
}
END_TEST

START_TEST(a_good_page_can_fail_and_recover)
{
    struct yk_page_results *results = results_of("++");

    yk_page_results_record(results, 1, -2, RETRY_AT);
    ck_assert(yk_page_results_has_good(results));
    ck_assert_int_eq(yk_page_results_next(results, 1), YK_NO_PAGE);
    ck_assert_str_eq(warning_of(results), "menu: page 2: -2");
    yk_page_results_record(results, 1, 0, RETRY_AT);
    ck_assert_str_eq(warning_of(results), "");
    ck_assert_int_eq(yk_page_results_due(results, RETRY_AT), YK_NO_PAGE);
    free(results);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {only_the_page_after_a_bad_one_is_checked_ahead,
                                  a_page_that_stays_bad_does_not_keep_others_from_returning,
                                  a_good_page_can_fail_and_recover, NULL};

    return suite_main("page_results", tests);
}

#include "encoder/file/page_results.h"

#include <assert.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "encoder/file/file_error.h"

struct yk_page_results {
    int count;
    int tried; /* pages are first tried in order */
    int good;
    int last_failed;
    int64_t retry_at;
    int errors[];
};

struct yk_page_results *yk_page_results_new(int count)
{
    struct yk_page_results *results = calloc(1, sizeof *results + (size_t)count * sizeof(int));

    if (results != NULL) {
        results->count = count;
    }
    return results;
}

void yk_page_results_record(struct yk_page_results *results, int page, int error, int64_t retry_at)
{
    assert(page >= 0 && page <= results->tried && page < results->count);
    results->good += (error == 0) - (page < results->tried && results->errors[page] == 0);
    results->tried += page == results->tried;
    results->errors[page] = error;
    if (error != 0) {
        results->last_failed = page;
        results->retry_at = retry_at;
    }
}

int yk_page_results_next(const struct yk_page_results *results, int page)
{
    while (page < results->tried && results->errors[page] != 0) {
        page++;
    }
    return page < results->count && page <= results->tried ? page : YK_NO_PAGE;
}

bool yk_page_results_is_doubtful(const struct yk_page_results *results, int page)
{
    assert(results->tried > 0);
    return results->errors[page < results->tried ? page : results->tried - 1] != 0;
}

/* Searches from `page` on, and wraps around. */
static int find_bad(const struct yk_page_results *results, int page)
{
    for (int i = page; i < page + results->tried; i++) {
        if (results->errors[i % results->tried] != 0) {
            return i % results->tried;
        }
    }
    return YK_NO_PAGE;
}

int yk_page_results_due(const struct yk_page_results *results, int64_t now)
{
    if (results->tried < results->count && yk_page_results_is_doubtful(results, results->tried)) {
        return results->tried;
    }
    return now >= results->retry_at ? find_bad(results, results->last_failed + 1) : YK_NO_PAGE;
}

bool yk_page_results_has_good(const struct yk_page_results *results)
{
    return results->good > 0;
}

bool yk_page_results_failed(const struct yk_page_results *results, const char *label,
                            struct yk_failure *failure)
{
    int page = find_bad(results, 0);
    char place[PATH_MAX];

    if (page == YK_NO_PAGE) {
        return false;
    }
    snprintf(place, sizeof place, "%s: page %d%s", label, page + 1,
             results->tried - results->good > 1 ? " and others" : "");
    yk_fail_file(failure, place, results->errors[page]);
    return true;
}

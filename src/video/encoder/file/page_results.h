/* page_results.h - which pages of a PDF could be drawn, and which to try next. Pages count from 0.
 * Does no I/O and has no clock. */
#pragma once

#include <stdint.h>

#include "encoder/status.h"

#define YK_NO_PAGE (-1)

struct yk_page_results;

/* The caller frees them with free(). NULL when out of memory. */
struct yk_page_results *yk_page_results_new(int count);
/* `error` is 0 for a page that was drawn. After an error, no bad page is tried before `retry_at`. */
void yk_page_results_record(struct yk_page_results *results, int page, int error, int64_t retry_at);

/* The first page from `page` on that is not known to be bad, or YK_NO_PAGE. */
int yk_page_results_next(const struct yk_page_results *results, int page);
/* True if it has failed, or is untried and follows a page that has. */
bool yk_page_results_is_doubtful(const struct yk_page_results *results, int page);
/* A doubtful page to try now, apart from playback, or YK_NO_PAGE. */
int yk_page_results_due(const struct yk_page_results *results, int64_t now);
bool yk_page_results_has_good(const struct yk_page_results *results);
/* True and `failure` if a page is bad. It names the first, so retries do not change the text. */
bool yk_page_results_failed(const struct yk_page_results *results, const char *label,
                            struct yk_failure *failure);

/* log_search.h - matches log rows against search terms. The core builds a filter, and the store
 * applies it in its own thread. A filter covers only what the account may see of a row. */
#pragma once

#include "control/core/model/rights.h"

#define YK_SEARCH_CHARACTERS_MAX 200
#define YK_SEARCH_TERMS_MAX 16

/* Returns a new filter, or NULL if `text` has too many terms. */
json_t *yk_log_filter_new(const struct yk_rights *rights, const char *text, bool only_failed);

/* True when the row has all terms. The filter caches results, so it is modified. */
bool yk_log_filter_matches(json_t *filter, const json_t *row);

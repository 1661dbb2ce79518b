/* forecast.h - the members of a listing that say what plays now, and when nothing will. */
#pragma once

#include "box/content/store.h"

/* Adds `expired`, `plays_now` and `next_local`. */
void yk_forecast_add_file(json_t *row, const struct yk_content_store *store,
                          const struct yk_content_item *file);
/* Adds `time_zone` and `gaps`. */
void yk_forecast_add_gaps(json_t *listing, const struct yk_content_list *files);

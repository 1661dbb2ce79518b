/* store_log.h - the log in control's database: saving, retention and searches. */
#pragma once

#include "control/database/log_clock.h"
#include "control/database/store_sql.h"

/* Brings the saved log clock up to the store's `now`, and returns it. */
struct yk_log_clock yk_store_log_advance_clock(struct yk_sql_session *session);
/* Adds or replaces `rows`, and deletes some of those that are no longer kept. */
void yk_store_log_save(struct yk_sql_session *session, json_t *rows,
                       const struct yk_log_clock *clock);
/* Returns a new object {rows, before}. `before` says where to go on if the search was cut short. */
json_t *yk_store_log_search(struct yk_sql_session *session, json_t *query);

/* views.h - records and rows as one account sees them. State, answers and events all show these. */
#pragma once

#include "control/core/access/visibility.h"

/* Returns a new object for a record that has a type. */
json_t *yk_view(const struct yk_rights *rights, const char *table, const char *key);
/* Returns the new object that says that it is gone. */
json_t *yk_view_gone(const char *table, const char *key);
/* Returns a new list, in the order for people, of all keys that may have a type in this table. */
json_t *yk_view_keys(struct yk_control *control, const char *table);
/* Returns a new row of the log with the lines for this account; NULL: it has none. */
json_t *yk_view_row(const struct yk_rights *rights, json_t *row);
/* True for a line of a switch that was not saved, or may have given no picture. */
bool yk_line_has_failed(const json_t *line);
/* Returns the new list of what this account should know. */
json_t *yk_view_notes(const struct yk_rights *rights);
#define YK_NOTE_ALERTS "alerts"       /* why alerts are not delivered */
#define YK_NOTE_HEARTBEAT "heartbeat" /* why it is not sent; only for admins of all rooms */

#define YK_SITE_TABLE "sites"
#define YK_SITE_RECORD "settings" /* the key of its only record */
/* Returns a new object with the site's `name` and `time_zone` in effect. */
json_t *yk_site_settings(const struct yk_control *control);
/* True if an offline source counts only while a screen needs it. */
bool yk_waits_for_screen(const struct yk_control *control);

/* change_json.h - writes what an observer reports as JSON. Values are passed on unchanged. */
#pragma once

#include "core/wire/json.h"
#include "monitor/history.h"
#include "monitor/reception.h"

/* Room for one object: a frame in canonical JSON, or its raw bytes in hex, and the other
 * members. */
#define YK_SNOOP_LINE_MAX (YK_CANONICAL_MAX + 8 * YK_FRAME_MAX)

/* Writes the members of a change into the open object. */
void yk_change_members(struct yk_json_writer *line, const struct yk_observer *observer,
                       struct yk_timestamp at, const struct yk_change *change);
/* The same for an entry of the history, as a change with this `what`. */
void yk_history_members(struct yk_json_writer *line, const struct yk_site *site,
                        struct yk_timestamp at, const struct yk_history_entry *entry,
                        const char *what);
/* The same for an entry that is a mark. */
void yk_mark_members(struct yk_json_writer *line, const struct yk_site *site,
                     struct yk_timestamp at, const struct yk_history_entry *mark);
/* Writes the members of an operation into the open object. */
void yk_operation_members(struct yk_json_writer *line, const struct yk_operation *operation,
                          yk_time now);
/* Writes the member "time" into the open object. */
void yk_timestamp_json(struct yk_json_writer *line, struct yk_timestamp at);

/* log.h - the local log: one line per entry on standard error, for the journal or a terminal.
 * Writing never blocks: lines that cannot be written are counted, and the count is logged later. */
#pragma once

#include "base/log_level.h"
#include "core/wire/protocol.h"
#include "core/wire/types.h"
#include "service/log_limit.h"

#define YK_LOG_LEVEL_NAMES "\"error\", \"warning\", \"info\" or \"debug\""
#define YK_LOG_LINE_MAX 2048 /* bytes of a line; a pipe takes that much in one write */

/* Returns the level with this name, or 0. */
enum yk_log_level yk_log_level_from_string(struct yk_slice word);

/* Sets the level; less important entries are not printed. Detects whether standard error is the
 * journal. */
void yk_log_init(enum yk_log_level level);

void yk_log_set_level(enum yk_log_level level);

/* Logs one entry; the text is escaped for terminals here. Entries with the same format string,
 * and events of the same kind, are rate limited (log_limit.h). */
__attribute__((format(printf, 2, 3))) void yk_log(enum yk_log_level level, const char *format, ...);
/* The same for text from another source, such as a driver or a command; `kind` identifies that
 * source for the rate limit. NULL: the entry is never suppressed. */
__attribute__((format(printf, 3, 4))) void yk_log_kind(enum yk_log_level level, const char *kind,
                                                       const char *format, ...);

/* Logs an event or note with its slug and its detail (JSON). `now` is monotonic. */
void yk_log_event(enum yk_event event, struct yk_slice detail, yk_time now);
/* Logs how many entries were left out, for each kind that has not been logged for a while. `now`
 * is monotonic. */
void yk_log_flush(yk_time now);

/* One of several nodes in a process. All zero, or a NULL pointer, means the process itself. */
struct yk_log_source {
    const char *name;           /* begins each entry; NULL: nothing does */
    enum yk_log_level level;    /* 0: the process's level */
    struct yk_log_limit *limit; /* NULL: shares the process's rate limit */
};

/* The functions above, for a source. */
__attribute__((format(printf, 3, 4))) void
yk_log_from(const struct yk_log_source *source, enum yk_log_level level, const char *format, ...);
__attribute__((format(printf, 4, 5))) void yk_log_kind_from(const struct yk_log_source *source,
                                                            enum yk_log_level level,
                                                            const char *kind, const char *format,
                                                            ...);
void yk_log_event_from(const struct yk_log_source *source, enum yk_event event,
                       struct yk_slice detail, yk_time now);
void yk_log_flush_from(const struct yk_log_source *source, yk_time now);

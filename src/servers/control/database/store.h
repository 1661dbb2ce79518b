/* store.h - control's database (SQLite). The functions block: call them in a thread, one at a time.
 * The file is opened for each job, so whatever happened to it meanwhile is noticed. */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/refusal.h"
#include "control/core/model/clock_check.h"

/* Zeroed, except the first five members. */
struct yk_store {
    const char *path;
    json_int_t log_days, log_rows; /* how much of the log is kept */
    bool limits_size;              /* on a first box, the log is also limited in bytes */
    struct yk_clock_reading now;   /* to be set before each job */
    int64_t size_limit;            /* bytes in use at which the log is full; 0: not known yet */
    int64_t saved_at_ms;           /* monotonic time of the load or the last save */
    int64_t clock_jump_ms;         /* that log retention does not trust yet; 0: none */
    struct yk_refusal warning;     /* the database was missing although it had backups; "": no */
    /* Random numbers that our last write, and the last try, put into the file. A file with another
     * one is not what we have in memory. */
    int64_t stamp, tried_stamp;
    struct yk_refusal damage; /* once found, the file is not touched again; text "": none */
    bool is_newer;            /* that is why */
};

/* Does a job of the core (core/control.h), and returns its new result or NULL. `why` gets the
 * problem, or an empty text. A load makes the file if there is none, and brings an older one up to
 * date. */
json_t *yk_store_do(struct yk_store *store, json_t *job, struct yk_refusal *why);

/* Copies the database at `path`, which may be in use, to a new file. */
bool yk_store_back_up(const char *path, const char *copy, struct yk_refusal *why);

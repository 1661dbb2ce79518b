/* store.h - control's database (SQLite). The functions block: call them in a thread, one at a time.
 * The file is opened for each job, so whatever happened to it meanwhile is noticed. */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/refusal.h"

/* Zeroed, except the first three members. */
struct yk_store {
    const char *path;
    json_int_t log_days, log_rows; /* how much of the log is kept */
    /* Random numbers that our last write, and the last try, put into the file. A file with another
     * one is not what we have in memory. */
    int64_t stamp, tried_stamp;
    struct yk_refusal damage; /* once found, the file is not touched again; text "": none */
};

/* Does a job of the core (core/control.h), and returns its new result or NULL. `why` gets the
 * problem, or an empty text. A load makes the file if there is none, and brings an older one up to
 * date. */
json_t *yk_store_do(struct yk_store *store, json_t *job, struct yk_refusal *why);

/* Copies the database at `path`, which may be in use, to a new file. */
bool yk_store_back_up(const char *path, const char *copy, struct yk_refusal *why);

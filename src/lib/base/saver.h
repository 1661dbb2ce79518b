/* saver.h - replaces a small file durably, in a thread, one write at a time. A failure leaves the
 * old file unchanged and no temporary file. */
#pragma once

#include <limits.h>
#include <stdbool.h>

#include "base/work.h"

struct yk_saver {
    char path[PATH_MAX];
    void *owner;
    /* Called from the loop after a write; `cause` is "" when it is durable. */
    void (*saved)(void *owner, const char *cause);
    bool busy;
    /* Of the write in progress. */
    uint64_t since; /* when it began, in the time of uv_hrtime */
    struct yk_work work;
    char *text;
    int error;
    const char *step;
};

/* Removes what a write left that was cut off. */
void yk_saver_init(struct yk_saver *saver, const char *path, void *owner,
                   void (*saved)(void *owner, const char *cause));
/* Writes `text`, and frees it afterwards. NULL reports a lack of memory through `saved`. No
 * write may be in progress. */
void yk_saver_save(struct yk_saver *saver, uv_loop_t *loop, char *text);

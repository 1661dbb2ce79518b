/* preview_cache.h - the last picture of each source that somebody has requested, and when to ask
 * the service for the next one. No I/O and no clock. */
#pragma once

#include "control/core/control.h"
#include "media/preview.h"

#define YK_PREVIEW_WANTED_TIME (30 * YK_SECOND) /* pictures are taken this long after a request */
#define YK_PREVIEW_KEPT_TIME (600 * YK_SECOND)  /* an older picture is discarded */
#define YK_PREVIEW_LATE_TIME (YK_PREVIEW_ANSWER_TIME + 5 * YK_SECOND)

struct yk_preview_entry {
    struct yk_id id; /* empty: the entry is free */
    uint32_t series; /* see struct yk_preview_source */
    yk_time wanted_at;
    uint32_t request; /* that the service has not answered; 0: none */
    yk_time asked_at, due_at;
    uint8_t *jpeg; /* NULL: there is no picture */
    size_t size;
    yk_time taken_at;
};

/* Zeroed, except `interval`. Entries never move. */
struct yk_preview_cache {
    yk_time interval;
    uint32_t last_request;
    struct yk_preview_entry entries[YK_PREVIEWS_MAX];
};

#define YK_EACH_PREVIEW(entry, cache)                             \
    for (struct yk_preview_entry * (entry) = (cache)->entries;    \
         (entry) < (cache)->entries + YK_PREVIEWS_MAX; (entry)++) \
        if ((entry)->id.size > 0)

/* Notes a viewer's request. The entry has no picture of another series, and none that is too old.
 * NULL: all entries are wanted for other sources. */
struct yk_preview_entry *yk_preview_want(struct yk_preview_cache *cache, const struct yk_id *id,
                                         uint32_t series, yk_time now);
/* Frees an entry. The answer to its request will be ignored. */
void yk_preview_forget(struct yk_preview_entry *entry);

bool yk_preview_is_wanted(const struct yk_preview_entry *entry, yk_time now);
/* Nobody has requested it for YK_PREVIEW_KEPT_TIME. */
bool yk_preview_is_expired(const struct yk_preview_entry *entry, yk_time now);
/* The service should be asked now. */
bool yk_preview_is_due(const struct yk_preview_entry *entry, yk_time now);
/* The service has not answered in the time that it promises. */
bool yk_preview_is_late(const struct yk_preview_entry *entry, yk_time now);

/* Returns an id for a request, never 0. */
uint32_t yk_preview_next_request(struct yk_preview_cache *cache);
/* Ends the entry's request without a picture. The last picture stays. */
void yk_preview_postpone(const struct yk_preview_cache *cache, struct yk_preview_entry *entry,
                         yk_time now);
/* Applies an answer, and returns its entry; NULL: no entry waits for it. */
struct yk_preview_entry *yk_preview_answered(struct yk_preview_cache *cache,
                                             const struct yk_preview_answer *answer, yk_time now);

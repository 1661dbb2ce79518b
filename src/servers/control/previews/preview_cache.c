#include "control/previews/preview_cache.h"

#include <assert.h>
#include <stdlib.h>

#include "control/core/model/values.h"

/* The source's entry, else a free one, else the one that was requested longest ago. */
static struct yk_preview_entry *choose_entry(struct yk_preview_cache *cache, const struct yk_id *id)
{
    struct yk_preview_entry *best = cache->entries;

    for (struct yk_preview_entry *at = best; at < cache->entries + YK_PREVIEWS_MAX; at++) {
        if (yk_id_equal(&at->id, id)) {
            return at;
        }
        if (best->id.size > 0 && (at->id.size == 0 || at->wanted_at < best->wanted_at)) {
            best = at;
        }
    }
    return best;
}

struct yk_preview_entry *yk_preview_want(struct yk_preview_cache *cache, const struct yk_id *id,
                                         uint32_t series, yk_time now)
{
    struct yk_preview_entry *entry = choose_entry(cache, id);
    bool is_same = yk_id_equal(&entry->id, id);

    assert(id->size > 0 && series != 0);
    if (!is_same && entry->id.size > 0 && yk_preview_is_wanted(entry, now)) {
        return NULL;
    }
    if (!is_same || entry->series != series) {
        yk_preview_forget(entry);
        entry->id = *id;
        entry->series = series;
    } else if (now >= entry->taken_at + YK_PREVIEW_KEPT_TIME) {
        free(entry->jpeg);
        entry->jpeg = NULL;
    }
    entry->wanted_at = now;
    return entry;
}

void yk_preview_forget(struct yk_preview_entry *entry)
{
    free(entry->jpeg);
    *entry = (struct yk_preview_entry){0};
}

bool yk_preview_is_wanted(const struct yk_preview_entry *entry, yk_time now)
{
    return now < entry->wanted_at + YK_PREVIEW_WANTED_TIME;
}

bool yk_preview_is_expired(const struct yk_preview_entry *entry, yk_time now)
{
    return now >= entry->wanted_at + YK_PREVIEW_KEPT_TIME;
}

bool yk_preview_is_due(const struct yk_preview_entry *entry, yk_time now)
{
    return yk_preview_is_wanted(entry, now) && entry->request == 0 && now >= entry->due_at;
}

bool yk_preview_is_late(const struct yk_preview_entry *entry, yk_time now)
{
    return entry->request != 0 && now >= entry->asked_at + YK_PREVIEW_LATE_TIME;
}

uint32_t yk_preview_next_request(struct yk_preview_cache *cache)
{
    cache->last_request = cache->last_request % UINT32_MAX + 1;
    return cache->last_request;
}

void yk_preview_postpone(const struct yk_preview_cache *cache, struct yk_preview_entry *entry,
                         yk_time now)
{
    assert(cache->interval > YK_PREVIEW_LEAD);
    entry->request = 0;
    entry->due_at = now + cache->interval - YK_PREVIEW_LEAD;
}

struct yk_preview_entry *yk_preview_answered(struct yk_preview_cache *cache,
                                             const struct yk_preview_answer *answer, yk_time now)
{
    YK_EACH_PREVIEW (entry, cache) {
        if (entry->request == 0 || entry->request != answer->id) {
            continue;
        }
        if (answer->result == YK_PREVIEW_OK) {
            assert(answer->jpeg.size <= YK_PREVIEW_JPEG_MAX);
            free(entry->jpeg);
            entry->size = answer->jpeg.size;
            entry->jpeg = memcpy(yk_allocate(entry->size), answer->jpeg.data, entry->size);
            entry->taken_at = now;
        }
        yk_preview_postpone(cache, entry, now);
        return entry;
    }
    return NULL;
}

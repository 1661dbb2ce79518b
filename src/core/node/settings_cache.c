#include "core/node/settings_cache.h"

#include <assert.h>

size_t yk_settings_cache_memory(uint32_t tracked)
{
    return yk_table_memory(tracked, sizeof(struct yk_cached_settings));
}

void yk_settings_cache_init(struct yk_settings_cache *cache, void *memory, uint32_t tracked,
                            uint64_t hash_seed)
{
    cache->resend_count = 0;
    yk_table_init(&cache->table, memory, tracked, sizeof(struct yk_cached_settings), hash_seed);
}

static struct yk_settings_resend *find_resend(struct yk_settings_cache *cache,
                                              const struct yk_id *node)
{
    for (size_t i = 0; i < cache->resend_count; i++) {
        if (yk_id_equal(&cache->resends[i].node, node)) {
            return &cache->resends[i];
        }
    }
    return NULL;
}

static void cancel(struct yk_settings_cache *cache, const struct yk_id *node, yk_setting_set keys)
{
    struct yk_settings_resend *resend = find_resend(cache, node);

    if (resend != NULL) {
        resend->keys &= (yk_setting_set)~keys;
        if (resend->keys == 0) {
            *resend = cache->resends[--cache->resend_count];
        }
    }
}

static void forget(struct yk_settings_cache *cache, struct yk_cached_settings *cached)
{
    cancel(cache, &cached->entry.id, YK_SETTINGS_ALL);
    yk_table_remove(&cache->table, cached);
}

/* The table's order follows `renewed`, so the oldest record expires first. */
static void renew(struct yk_settings_cache *cache, struct yk_cached_settings *cached, yk_time now)
{
    cached->renewed = now;
    yk_table_touch(&cache->table, cached);
}

/* Merges `settings` into the node's record. NULL when nothing is known of the node. */
static struct yk_cached_settings *merge(struct yk_settings_cache *cache, const struct yk_id *node,
                                        const struct yk_settings *settings, yk_time now)
{
    struct yk_cached_settings *cached = yk_table_find(&cache->table, node);

    if (cached == NULL) {
        if (yk_settings_written(settings) == 0) {
            return NULL;
        }
        if (cache->table.count == cache->table.capacity) {
            forget(cache, yk_table_oldest(&cache->table));
        }
        cached = yk_table_add(&cache->table, node);
    }

    yk_setting_set newer = yk_settings_merge(&cached->settings, settings);

    if (newer != 0) {
        cached->removed &= (yk_setting_set)~newer;
        renew(cache, cached, now);
    }
    return cached;
}

void yk_settings_cache_event(struct yk_settings_cache *cache, const struct yk_id *node,
                             const struct yk_settings *settings, yk_time now)
{
    const struct yk_cached_settings *cached = merge(cache, node, settings, now);

    assert(cached != NULL); /* an event has at least one setting */
    cancel(cache, node, (yk_setting_set)~yk_settings_newer(&cached->settings, settings));
}

void yk_settings_cache_removed(struct yk_settings_cache *cache, const struct yk_id *node)
{
    struct yk_cached_settings *cached = yk_table_find(&cache->table, node);

    if (cached != NULL) {
        cached->removed = cached->settings.has_value;
        cancel(cache, node, YK_SETTINGS_ALL);
    }
}

/* Resets, unlike dropped values, also win in the caches that have missed the removal. */
static void settle_removal(struct yk_cached_settings *cached, const struct yk_ann *ann)
{
    yk_setting_set keys = cached->removed & yk_ann_stated_settings(ann) & ann->traits.can;
    struct yk_settings resets = {0};

    if ((cached->removed & yk_settings_written(&ann->settings)) != 0) { /* it is the original */
        cached->removed = 0;
        return;
    }
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        resets.stamps[key] = yk_setting_next_stamp(cached->settings.stamps[key], 0);
    }
    yk_settings_copy(&cached->settings, &resets, keys);
    cached->removed &= (yk_setting_set)~keys;
}

yk_setting_set yk_settings_cache_announced(struct yk_settings_cache *cache,
                                           const struct yk_id *node, const struct yk_ann *ann,
                                           yk_time now)
{
    struct yk_cached_settings *cached = merge(cache, node, &ann->settings, now);
    yk_setting_set stated = yk_ann_stated_settings(ann), behind;

    if (cached == NULL) {
        return 0;
    }
    if (cached->removed != 0) {
        settle_removal(cached, ann);
    }
    behind = yk_settings_newer(&cached->settings, &ann->settings) & stated & ann->traits.can;
    cancel(cache, node, stated & (yk_setting_set)~behind);
    if (behind == 0 && yk_settings_written(&ann->settings) != 0) {
        renew(cache, cached, now);
    }
    return behind;
}

void yk_settings_cache_schedule(struct yk_settings_cache *cache, const struct yk_id *node,
                                yk_setting_set keys, yk_time due)
{
    struct yk_settings_resend *resend = find_resend(cache, node);

    assert(keys != 0 && yk_settings_cache_find(cache, node) != NULL);
    if (resend != NULL) {
        resend->keys |= keys;
    } else if (cache->resend_count < YK_SETTINGS_RESENDS_MAX) {
        cache->resends[cache->resend_count++] =
            (struct yk_settings_resend){.node = *node, .keys = keys, .due = due};
    }
}

bool yk_settings_cache_due(struct yk_settings_cache *cache, yk_time now, struct yk_id *node,
                           struct yk_settings *settings)
{
    for (size_t i = 0; i < cache->resend_count; i++) {
        if (now >= cache->resends[i].due) {
            *node = cache->resends[i].node;
            memset(settings, 0, sizeof *settings);
            yk_settings_copy(settings, yk_settings_cache_find(cache, node), cache->resends[i].keys);
            cancel(cache, node, YK_SETTINGS_ALL);
            return true;
        }
    }
    return false;
}

void yk_settings_cache_expire(struct yk_settings_cache *cache, yk_time now, unsigned most)
{
    struct yk_cached_settings *oldest = yk_table_oldest(&cache->table);

    for (; most > 0 && oldest != NULL && now >= oldest->renewed + YK_INTENT_CACHE_TTL; most--) {
        forget(cache, oldest);
        oldest = yk_table_oldest(&cache->table);
    }
}

yk_time yk_settings_cache_deadline(const struct yk_settings_cache *cache)
{
    const struct yk_cached_settings *oldest = yk_table_oldest(&cache->table);
    yk_time due = oldest != NULL ? oldest->renewed + YK_INTENT_CACHE_TTL : YK_TIME_NEVER;

    for (size_t i = 0; i < cache->resend_count; i++) {
        due = cache->resends[i].due < due ? cache->resends[i].due : due;
    }
    return due;
}

const struct yk_settings *yk_settings_cache_find(const struct yk_settings_cache *cache,
                                                 const struct yk_id *node)
{
    const struct yk_cached_settings *cached = yk_table_find(&cache->table, node);

    return cached != NULL ? &cached->settings : NULL;
}

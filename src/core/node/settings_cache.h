/* settings_cache.h - the newest settings of other nodes, and when to resend them to a node that
 * missed or lost them (docs/spec/extensions.md#resending-settings). */
#pragma once

#include "core/site/lru_table.h"
#include "core/wire/frame.h"

/* Resends that can wait at the same time. A node for which there is no room is served after its
 * next announcement. */
#define YK_SETTINGS_RESENDS_MAX 64

struct yk_cached_settings {
    struct yk_entry entry;
    struct yk_settings settings;
    yk_setting_set removed; /* keys whose values belong to a node that was removed */
    yk_time renewed;        /* when a newer value arrived, or the node was last seen up to date */
};

struct yk_settings_resend {
    struct yk_id node;
    yk_setting_set keys;
    yk_time due;
};

struct yk_settings_cache {
    struct yk_table table;
    size_t resend_count;
    struct yk_settings_resend resends[YK_SETTINGS_RESENDS_MAX];
};

size_t yk_settings_cache_memory(uint32_t tracked);
void yk_settings_cache_init(struct yk_settings_cache *cache, void *memory, uint32_t tracked,
                            uint64_t hash_seed);

/* Records the values of a `set` event. A waiting resend loses the keys that the event covers. */
void yk_settings_cache_event(struct yk_settings_cache *cache, const struct yk_id *node,
                             const struct yk_settings *settings, yk_time now);
/* Handles a `removed` event. The values stay, since the removed node may have been a copy. They
 * become resets if a node with that ID announces itself without them. */
void yk_settings_cache_removed(struct yk_settings_cache *cache, const struct yk_id *node);
/* Records an announcement. Returns the keys that it proves to be out of date. */
yk_setting_set yk_settings_cache_announced(struct yk_settings_cache *cache,
                                           const struct yk_id *node, const struct yk_ann *ann,
                                           yk_time now);
/* Schedules a resend of these keys. One that waits already keeps its time. */
void yk_settings_cache_schedule(struct yk_settings_cache *cache, const struct yk_id *node,
                                yk_setting_set keys, yk_time due);
/* True when a resend is due: fills `node` and `settings`, and removes it. */
bool yk_settings_cache_due(struct yk_settings_cache *cache, yk_time now, struct yk_id *node,
                           struct yk_settings *settings);
/* Removes at most `most` records that were not renewed for YK_INTENT_CACHE_TTL. */
void yk_settings_cache_expire(struct yk_settings_cache *cache, yk_time now, unsigned most);
yk_time yk_settings_cache_deadline(const struct yk_settings_cache *cache);

/* The newest known settings of a node, or NULL. */
const struct yk_settings *yk_settings_cache_find(const struct yk_settings_cache *cache,
                                                 const struct yk_id *node);

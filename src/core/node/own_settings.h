/* own_settings.h - the node's own settings: received, saved, and only then in effect
 * (docs/spec/extensions.md#settings). It shares nothing with the pairing, so it cannot delay
 * one. */
#pragma once

#include "core/node/outbox.h"

struct yk_own_settings {
    struct yk_settings saved;
    struct yk_settings saving; /* what the running save writes */
    struct yk_settings wanted; /* the newest values; never older than `saving` and `saved` */
    bool is_dirty;             /* `wanted` has values that no save has been started for */
    bool is_saving;
    yk_time retry_delay; /* after the last save failed; 0: it succeeded */
    yk_time retry_at;
};

/* `saved` is what the settings file has; NULL: nothing. */
void yk_own_settings_start(struct yk_own_settings *own, const struct yk_settings *saved);
/* Accepts the newer values among the keys in `can`. True when the sender needs an announcement
 * now, because no save will cause one. */
bool yk_own_settings_offer(struct yk_own_settings *own, const struct yk_settings *offered,
                           yk_setting_set can);
/* Starts a save if one is needed and none is running. */
void yk_own_settings_pump(struct yk_own_settings *own, struct yk_outbox *outbox);
/* Ends the running save. Returns the keys that changed. */
yk_setting_set yk_own_settings_saved(struct yk_own_settings *own, bool ok, yk_time now);
yk_time yk_own_settings_deadline(const struct yk_own_settings *own);

#include "core/node/own_settings.h"

void yk_own_settings_start(struct yk_own_settings *own, const struct yk_settings *saved)
{
    if (saved != NULL) {
        own->saved = own->wanted = *saved;
    }
}

bool yk_own_settings_offer(struct yk_own_settings *own, const struct yk_settings *offered,
                           yk_setting_set can)
{
    yk_setting_set newer = yk_settings_newer(offered, &own->wanted) & can;

    yk_settings_copy(&own->wanted, offered, newer);
    if (newer != 0) {
        own->is_dirty = true;
        own->retry_at = 0; /* somebody may just have repaired the disk */
    }
    return !own->is_dirty && !own->is_saving;
}

yk_time yk_own_settings_deadline(const struct yk_own_settings *own)
{
    return own->is_dirty && !own->is_saving ? own->retry_at : YK_TIME_NEVER;
}

void yk_own_settings_pump(struct yk_own_settings *own, struct yk_outbox *outbox)
{
    if (outbox->now >= yk_own_settings_deadline(own)) {
        own->saving = own->wanted;
        own->is_dirty = false;
        own->is_saving = true;
        yk_outbox_save_settings(outbox, &own->saving);
    }
}

yk_setting_set yk_own_settings_saved(struct yk_own_settings *own, bool ok, yk_time now)
{
    if (!own->is_saving) {
        return 0;
    }
    own->is_saving = false;
    if (ok) {
        own->retry_delay = 0;
        return yk_settings_merge(&own->saved, &own->saving);
    }
    own->is_dirty = true;
    own->retry_delay = own->retry_delay == 0 ? YK_RETRY_MIN : 2 * own->retry_delay;
    own->retry_delay = own->retry_delay < YK_RETRY_MAX ? own->retry_delay : YK_RETRY_MAX;
    own->retry_at = now + own->retry_delay;
    return 0;
}

#include "monitor/other_keys.h"

#define BURST 10
#define INTERVAL (60 * YK_SECOND)

bool yk_other_keys_note(struct yk_other_keys *other_keys, const struct yk_id *id, yk_time now)
{
    for (size_t i = 0; i < other_keys->count && i < YK_OTHER_KEYS_MAX; i++) {
        struct yk_other_key *known = &other_keys->ring[i];

        if (now < known->heard_at + YK_HOUR && yk_id_equal(&known->id, id)) {
            known->heard_at = now;
            return false;
        }
    }
    if (now < yk_allowance_next(&other_keys->allowance, INTERVAL, BURST)) {
        return false;
    }
    yk_allowance_use(&other_keys->allowance, INTERVAL, now);
    other_keys->ring[other_keys->count++ % YK_OTHER_KEYS_MAX] = (struct yk_other_key){*id, now};
    return true;
}

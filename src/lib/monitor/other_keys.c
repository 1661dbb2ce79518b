#include "monitor/other_keys.h"

#define BURST 10
#define INTERVAL (60 * YK_SECOND)

const struct yk_refused *yk_other_keys_next(const struct yk_site *site,
                                            const struct yk_refused *previous, yk_time now)
{
    for (const struct yk_refused *refused = previous != NULL ? previous + 1 : site->refused;
         refused < site->refused + YK_REFUSED_MAX; refused++) {
        if (refused->why == YK_REFUSED_KEY && now < refused->at + YK_REFUSED_RECENT) {
            return refused;
        }
    }
    return NULL;
}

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

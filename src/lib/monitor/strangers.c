#include "monitor/strangers.h"

#define BURST 10
#define INTERVAL (60 * YK_SECOND)

bool yk_strangers_note(struct yk_strangers *strangers, const struct yk_id *id, yk_time now)
{
    for (size_t i = 0; i < strangers->count && i < YK_STRANGERS_MAX; i++) {
        struct yk_stranger *known = &strangers->ring[i];

        if (now < known->heard_at + YK_HOUR && yk_id_equal(&known->id, id)) {
            known->heard_at = now;
            return false;
        }
    }
    if (now < yk_allowance_next(&strangers->allowance, INTERVAL, BURST)) {
        return false;
    }
    yk_allowance_use(&strangers->allowance, INTERVAL, now);
    strangers->ring[strangers->count++ % YK_STRANGERS_MAX] = (struct yk_stranger){*id, now};
    return true;
}

#include "screen/stale.h"

#include "media/reception.h"

#define START_TIME (3 * YK_SECOND)  /* that each order gets for its first picture */
#define SWITCH_TIME (2 * YK_SECOND) /* a picture that moved this recently was switched away from */
#define KEYFRAME_WAIT (YK_KEY_INTERVAL_MAX + YK_STALE_AFTER)

/* A switch does not go black while the new stream only lacks a keyframe. */
static bool is_overdue(const struct yk_screen_facts *facts, yk_time age)
{
    yk_time since_order = facts->still_ms * YK_MS;
    bool is_switch = age < since_order + SWITCH_TIME && facts->cause[0] == '\0' &&
                     yk_reception_of(facts, YK_FAULT_NONE) == YK_RECEPTION_STARTING;

    return since_order >= START_TIME && age >= (is_switch ? KEYFRAME_WAIT : YK_STALE_AFTER);
}

enum yk_frame_state yk_stale_next(enum yk_frame_state state, const struct yk_screen_facts *facts,
                                  yk_time age)
{
    if (facts->picture_ms == 0) {
        return state == YK_FRAME_SHOWN && is_overdue(facts, age) ? YK_FRAME_STALE : state;
    }
    if (age < YK_STALE_AFTER) {
        return YK_FRAME_SHOWN;
    }
    /* still_ms allows for the frame interval of a slide show. */
    return facts->still_ms * YK_MS >= YK_STALE_AFTER ? YK_FRAME_STALE : state;
}

#include "encoder/network/network_pace.h"

#include <string.h>
#include <sys/param.h>

#define SECOND INT64_C(1000000)
#define PERIOD_US (3 * SECOND) /* bursts do not change the lowest lag in such a period */
#define SETBACK_US (2 * SECOND / 5)
#define MEMORY_US (60 * SECOND)
#define RECOVERY_MIN_US (10 * SECOND)

static void note_setback(struct yk_network_pace *pace, int64_t now)
{
    memmove(pace->setbacks + 1, pace->setbacks, sizeof pace->setbacks - sizeof *pace->setbacks);
    pace->setbacks[0] = now;
    pace->setback_count = MIN(pace->setback_count + 1, YK_PACE_SETBACKS);
    pace->is_slow |= pace->setback_count == YK_PACE_SETBACKS &&
                     now - pace->setbacks[YK_PACE_SETBACKS - 1] <= MEMORY_US;
}

/* The rarer the setbacks were, the longer it takes to be sure that they have ended. */
static bool has_recovered(const struct yk_network_pace *pace, int64_t now)
{
    int64_t span = pace->setbacks[0] - pace->setbacks[YK_PACE_SETBACKS - 1];

    return now - pace->setbacks[0] > MIN(MAX(span, RECOVERY_MIN_US), MEMORY_US);
}

static void end_period(struct yk_network_pace *pace, int64_t now)
{
    if (!pace->has_reference || pace->lowest < pace->reference) {
        pace->has_reference = true;
        pace->reference = pace->lowest;
    } else if (pace->lowest > pace->reference + SETBACK_US) {
        pace->reference = pace->lowest;
        note_setback(pace, now);
    }
}

void yk_pace_note(struct yk_network_pace *pace, int64_t lag, int64_t now)
{
    if (pace->is_measuring && now < pace->period_ends_at) {
        pace->lowest = MIN(pace->lowest, lag);
        return;
    }
    if (pace->is_measuring) {
        end_period(pace, now);
    }
    if (pace->is_slow && has_recovered(pace, now)) {
        pace->is_slow = false;
        pace->setback_count = 0;
    }
    pace->is_measuring = true;
    pace->period_ends_at = now + PERIOD_US;
    pace->lowest = lag;
}

void yk_pace_restart(struct yk_network_pace *pace)
{
    pace->is_measuring = pace->has_reference = false;
}

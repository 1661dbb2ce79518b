#include "cli/message_text.h"

#include <stdio.h>
#include <time.h>

#include "base/clock.h"
#include "base/refusal.h"

#define HALF_A_DAY_S (12 * 3600)

/* The Unix time at which the local clock next shows this minute of the day. It counts minutes,
 * because mktime may choose either pass of a repeated hour. */
static int64_t next_time(unsigned minute, int64_t unix_ms)
{
    time_t at = (time_t)(unix_ms / 60000 * 60);
    struct tm local = {0};
    unsigned before, after;

    tzset();
    localtime_r(&at, &local);
    after = (unsigned)(local.tm_hour * 60 + local.tm_min);
    for (bool is_reached = false; !is_reached;) {
        unsigned step, distance;

        before = after;
        at += 60;
        if (localtime_r(&at, &local) == NULL) {
            break;
        }
        after = (unsigned)(local.tm_hour * 60 + local.tm_min);
        step = (after + 1440 - before) % 1440;
        distance = (minute + 1440 - before) % 1440;
        /* A step forward may skip the minute; a step back skips nothing. */
        is_reached = after == minute || (step < 720 && distance > 0 && distance < step);
    }
    return at;
}

struct yk_message yk_message_here(const struct yk_message_order *order, int64_t unix_ms)
{
    return yk_message_from_order(order, unix_ms,
                                 order->has_until ? next_time(order->until, unix_ms) : 0);
}

const char *yk_message_describe(char out[YK_MESSAGE_DESCRIPTION_MAX],
                                const struct yk_message *message)
{
    int64_t left_s = message->end - yk_wall_now() / (int64_t)YK_SECOND;
    time_t end = (time_t)message->end;
    char when[32] = "much later";
    struct tm local;

    if (end == message->end && localtime_r(&end, &local) != NULL) {
        strftime(when, sizeof when,
                 left_s > -HALF_A_DAY_S && left_s < HALF_A_DAY_S ? "%H:%M" : "%Y-%m-%d %H:%M",
                 &local);
    }
    snprintf(out, YK_MESSAGE_DESCRIPTION_MAX, "message=\"%s\" (%s until %s)", message->text,
             message->style == YK_MESSAGE_FULL ? "full screen" : "banner", when);
    return out;
}

const char *yk_settings_describe(const struct yk_settings *settings, yk_setting_set keys, char *out,
                                 size_t capacity)
{
    yk_setting_set message = keys & settings->has_value & YK_SETTING_BIT(YK_SETTING_MESSAGE);
    char text[YK_MESSAGE_DESCRIPTION_MAX];

    yk_settings_format(settings, keys ^ message, out, capacity);
    if (message != 0) {
        yk_append(out, capacity, " ", "%s", yk_message_describe(text, &settings->message));
    }
    return out;
}

#include "cli/message_text.h"

#include <stdio.h>
#include <time.h>

#include "base/clock.h"
#include "base/refusal.h"

#define HALF_A_DAY_S (12 * 3600)

static int64_t host_offset(const void *zone, int64_t unix_s)
{
    time_t at = (time_t)unix_s;
    struct tm local;

    (void)zone;
    return localtime_r(&at, &local) != NULL ? local.tm_gmtoff : 0;
}

struct yk_message yk_message_here(const struct yk_message_order *order, int64_t unix_ms)
{
    tzset();
    return yk_message_from_order(order, unix_ms, host_offset, NULL);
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

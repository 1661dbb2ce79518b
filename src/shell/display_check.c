#include "shell/display_check.h"

#include <stdio.h>

#include "display/display.h"

void yk_display_check_host(const struct yk_config *config, void (*warn)(const char *line))
{
    struct yk_display_result result;
    char line[YK_REFUSAL_MAX];

    if (!yk_display_survey(&config->display, &result)) {
        snprintf(line, sizeof line, "display: %s", result.text);
        warn(line);
    }
}

bool yk_display_has_device(const struct yk_config *config)
{
    return yk_display_can_read(&config->display);
}

bool yk_display_check_device(const struct yk_config *config, void (*fact)(const char *line),
                             struct yk_refusal *why)
{
    struct yk_display_result result;
    char line[YK_REFUSAL_MAX];
    bool good = yk_display_inspect(&config->display, &result);

    if (result.raw[0] != 0) {
        snprintf(line, sizeof line, "display: raw answers: %s", result.raw);
        fact(line);
    }
    if (!good) {
        return yk_refuse(why, YK_EXIT_CONFIG, "display: %s", result.text);
    }
    snprintf(line, sizeof line, "display: %s%s%s",
             result.reading != YK_READING_UNKNOWN ? yk_display_reading_name(result.reading)
                                                  : "does not report its power state",
             result.text[0] != 0 ? ", " : "", result.text);
    fact(line);
    return true;
}

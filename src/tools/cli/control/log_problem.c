#include "cli/control/log_problem.h"

#include <string.h>

#include "base/duration.h"
#include "cli/control/client.h"
#include "command/print.h"

#define SCREENS_SHOWN 12

static bool lists(const json_t *problem, const char *member, const char *id)
{
    const json_t *devices = json_object_get(problem, member);

    for (size_t i = 0; id != NULL && i < json_array_size(devices); i++) {
        if (strcmp(yk_client_text(json_array_get(devices, i), "id", ""), id) == 0) {
            return true;
        }
    }
    return false;
}

bool yk_log_problem_concerns(const json_t *problem, const json_t *screens, const char *source)
{
    if (source != NULL) {
        return lists(problem, "nodes", source);
    }
    for (size_t i = 0; i < json_array_size(screens); i++) {
        const char *id = json_string_value(json_array_get(screens, i));

        if (lists(problem, "screens", id) || lists(problem, "nodes", id)) {
            return true;
        }
    }
    return !json_is_array(screens);
}

static const char *duration_of(char out[YK_DURATION_MAX], const json_t *problem, const char *member)
{
    return yk_duration(out, (uint64_t)(json_number_value(json_object_get(problem, member)) * 1e9));
}

static void print_times(const json_t *problem)
{
    json_int_t failures = json_integer_value(json_object_get(problem, "failures"));
    size_t remaining = json_array_size(json_object_get(problem, "remaining"));
    bool has_ended = json_is_number(json_object_get(problem, "ended"));
    char text[YK_REFUSAL_MAX] = "", duration[YK_DURATION_MAX];

    yk_append(text, sizeof text, "", "%s %s", has_ended ? "from" : "since",
              YK_CLIENT_TIME(problem, "began"));
    if (has_ended) {
        yk_append(text, sizeof text, " ", "to %s (%s%s)", YK_CLIENT_TIME(problem, "ended"),
                  json_is_true(json_object_get(problem, "end_unseen")) ? "at most " : "",
                  duration_of(duration, problem, "duration"));
    } else {
        yk_append(text, sizeof text, ", ", "not resolved");
    }
    if (failures > 1) {
        yk_append(text, sizeof text, "; ", "failed %" JSON_INTEGER_FORMAT " times", failures);
    }
    if (failures > 1 && has_ended) {
        yk_append(text, sizeof text, ", ", "for %s in total",
                  duration_of(duration, problem, "down"));
    }
    if (remaining > 0) {
        yk_append(text, sizeof text, "; ", "continues for %zu of its devices", remaining);
    }
    yk_print(stdout, "    %s", text);
}

void yk_log_problem_print(const json_t *problem)
{
    const json_t *screens = json_object_get(problem, "screens");
    size_t count = json_array_size(screens);
    char text[YK_REFUSAL_MAX] = "";

    if (problem == NULL) {
        return;
    }
    print_times(problem);
    for (size_t i = 0; i < count && i < SCREENS_SHOWN; i++) {
        yk_append(text, sizeof text, ", ", "%s",
                  yk_client_text(json_array_get(screens, i), "id", ""));
    }
    if (count > SCREENS_SHOWN) {
        yk_append(text, sizeof text, " ", "and %zu more", count - SCREENS_SHOWN);
    }
    if (count > 0) {
        yk_print(stdout, "    screens: %s", text);
    }
}

#include "base/device_command.h"

#include <string.h>

#include "base/command_member.h"

#define LIMIT_SECONDS 10

struct yk_process *yk_device_command_start(uv_loop_t *loop, const json_t *words, void *owner,
                                           yk_process_notify notify, struct yk_refusal *why)
{
    const struct yk_spawn_how how = {.named = true, .keep = -1, .limit_ms = LIMIT_SECONDS * 1000};
    const char *argv[YK_COMMAND_WORDS_MAX + 1] = {NULL};

    for (size_t i = 0; i < json_array_size(words); i++) {
        argv[i] = json_string_value(json_array_get(words, i));
    }
    return yk_process_start(loop, argv, &how, owner, notify, why);
}

bool yk_device_command_check(const char *name, const struct yk_process_end *end, char *text,
                             size_t capacity)
{
    char cause[100];

    if (end->way == YK_PROCESS_UNSTARTED) {
        snprintf(cause, sizeof cause, "cannot be started: %s", strerror(end->number));
    } else if (end->late || end->way == YK_PROCESS_ABANDONED) {
        snprintf(cause, sizeof cause, "timed out after %d s and was killed", LIMIT_SECONDS);
    } else if (end->way == YK_PROCESS_SIGNALLED) {
        snprintf(cause, sizeof cause, "was killed by signal %d", end->number);
    } else if (end->number != 0) {
        snprintf(cause, sizeof cause, "failed with exit status %d", end->number);
    } else {
        return true;
    }
    snprintf(text, capacity,
             "the \"%s\" command %s%s%s; run it as the agent's user, and check that the service "
             "may access its device",
             name, cause, end->last_line[0] != 0 ? ": " : "", end->last_line);
    return false;
}

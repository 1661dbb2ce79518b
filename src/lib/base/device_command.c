#include "base/device_command.h"

#include <string.h>

#include "base/command_member.h"

struct yk_process *yk_device_command_start(uv_loop_t *loop, const json_t *words, void *owner,
                                           yk_process_notify notify, struct yk_refusal *why)
{
    const struct yk_spawn_how how = {
        .named = true, .keep = -1, .limit_ms = YK_DEVICE_COMMAND_LIMIT_MS};
    const char *argv[YK_COMMAND_WORDS_MAX + 1] = {NULL};

    yk_command_words(words, argv);
    return yk_process_start(loop, argv, &how, owner, notify, why);
}

bool yk_device_command_failure(const struct yk_process_end *end,
                               char cause[YK_DEVICE_COMMAND_CAUSE_MAX])
{
    const size_t size = YK_DEVICE_COMMAND_CAUSE_MAX;

    if (end->way == YK_PROCESS_UNSTARTED) {
        snprintf(cause, size, "cannot be started: %s", strerror(end->number));
    } else if (end->late || end->way == YK_PROCESS_ABANDONED) {
        snprintf(cause, size, "timed out after %d s and was killed",
                 YK_DEVICE_COMMAND_LIMIT_MS / 1000);
    } else if (end->way == YK_PROCESS_SIGNALLED) {
        snprintf(cause, size, "was killed by signal %d", end->number);
    } else if (end->number != 0) {
        snprintf(cause, size, "failed with exit status %d", end->number);
    } else {
        return false;
    }
    return true;
}

bool yk_device_command_describe(const char *name, const struct yk_process_end *end, char *text,
                                size_t capacity)
{
    char cause[YK_DEVICE_COMMAND_CAUSE_MAX];

    if (!yk_device_command_failure(end, cause)) {
        return false;
    }
    snprintf(text, capacity, "the \"%s\" command %s%s%s", name, cause,
             end->last_line[0] != 0 ? ": " : "", YK_PROCESS_QUOTE(end->last_line));
    return true;
}

bool yk_device_command_check(const char *name, const struct yk_process_end *end, char *text,
                             size_t capacity)
{
    if (!yk_device_command_describe(name, end, text, capacity)) {
        return true;
    }
    yk_append(text, capacity, "; ",
              "run it as the agent's user, and check that the service may access its device");
    return false;
}

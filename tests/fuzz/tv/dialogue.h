/* dialogue.h - runs a request against a display whose answers are given. It replaces display/tcp.c,
 * display/worker.c and send(), so there is no socket, thread or waiting. */
#pragma once

#include "display/display.h"

#define DIALOGUE_COMMANDS_MAX 12
#define DIALOGUE_COMMAND_MAX 128 /* bytes */

struct dialogue {
    struct yk_display_result result;
    size_t command_count;
    struct sent_command {
        size_t size;
        char bytes[DIALOGUE_COMMAND_MAX + 1]; /* with a NUL after them */
    } commands[DIALOGUE_COMMANDS_MAX];
};

/* In `answers`, "~." is a disconnection and "~?" a timeout. The display is unreachable after their
 * end. The result is valid until the next call. */
const struct dialogue *dialogue_run(const struct yk_display_ops *ops,
                                    const struct yk_display_settings *settings,
                                    enum yk_display_request request, struct yk_slice answers);

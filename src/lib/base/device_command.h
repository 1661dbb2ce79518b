/* device_command.h - runs a configured command that controls a display or a TV tuner. */
#pragma once

#include <jansson.h>

#include "base/process.h"

/* Like yk_process_start, with a time limit. `words` has passed yk_command_check. */
struct yk_process *yk_device_command_start(uv_loop_t *loop, const json_t *words, void *owner,
                                           yk_process_notify notify, struct yk_refusal *why);
/* True if the command `name` has succeeded. Otherwise writes "cause; remedy". */
bool yk_device_command_check(const char *name, const struct yk_process_end *end, char *text,
                             size_t capacity);

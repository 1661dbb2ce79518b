/* device_command.h - runs a configured command that controls a display, a TV tuner or a switcher. */
#pragma once

#include <jansson.h>

#include "base/process.h"

#define YK_DEVICE_COMMAND_LIMIT_MS 10000
#define YK_DEVICE_COMMAND_CAUSE_MAX 100

/* Like yk_process_start, with a time limit. `words` has passed yk_command_check. */
struct yk_process *yk_device_command_start(uv_loop_t *loop, const json_t *words, void *owner,
                                           yk_process_notify notify, struct yk_refusal *why);
/* True if the command has failed. `cause` is then a predicate, such as "was killed by signal 9". */
bool yk_device_command_failure(const struct yk_process_end *end,
                               char cause[YK_DEVICE_COMMAND_CAUSE_MAX]);
/* The same, but `text` is a whole clause about the command `name`, with its last line of output. */
bool yk_device_command_describe(const char *name, const struct yk_process_end *end, char *text,
                                size_t capacity);
/* True if the command `name` has succeeded. Otherwise writes "cause; remedy". */
bool yk_device_command_check(const char *name, const struct yk_process_end *end, char *text,
                             size_t capacity);

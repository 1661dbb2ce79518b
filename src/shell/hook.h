/* hook.h - runs the command on_change of the configuration when the node's state or its producer
 * changes, for example to switch a display or a light. One runs at a time, and is ended when it
 * takes too long. Changes during a run are reported by one more run. Processes that the command
 * leaves in the background continue. A failure is logged and has no other effect. */
#pragma once

#include <jansson.h>
#include <uv.h>

#include "base/process.h"
#include "config/config.h"
#include "core/node/node.h"
#include "service/log.h"

#define YK_HOOK_SECONDS 10 /* after that the command is ended */

struct yk_hook {
    uv_loop_t *loop;
    const struct yk_log_source *log; /* may be set after yk_hook_open */
    struct yk_process *process;      /* NULL: no command is running */
    bool closing;
    struct {
        bool given;
        enum yk_state state;
        struct yk_id producer;
    } reported;
    char failure[256]; /* the last logged failure; "" after a success */
};

void yk_hook_open(struct yk_hook *hook, uv_loop_t *loop);
/* Closes the hook; a running command continues to its end. The memory must stay until the loop
 * has run once more. */
void yk_hook_close(struct yk_hook *hook);
/* Starts the command on_change of this configuration, if there is one, when the node has changed
 * since the last run. */
void yk_hook_update(struct yk_hook *hook, const json_t *config, const struct yk_node_view *view);

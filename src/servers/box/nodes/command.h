/* command.h - runs a command for a request, and turns its refusal into one for the web UI. */
#pragma once

#include "box/host.h"
#include "box/link/request.h"

#define YK_BOX_REMEDY "try again, or restart the box"

/* Fails `reply` with the cause of `why`. `remedy` replaces one that may need a shell. */
bool yk_box_explain(struct yk_box_reply *reply, const struct yk_refusal *why, const char *remedy);
bool yk_box_command_run(struct yk_run *command, struct yk_box_reply *reply);
/* Runs `yoke add`, `change` or `remove`, whose words include --json. A saved node need not work yet:
 * its camera may be off. `row` gets the row of an import that was refused, or 0. */
bool yk_box_save(struct yk_run *command, size_t *row, struct yk_box_reply *reply);

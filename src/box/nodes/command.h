/* command.h - runs a yoke command for a request, and rewords its error for the web UI. */
#pragma once

#include "box/host.h"
#include "box/link/request.h"

#define YK_BOX_REMEDY "try again, or restart the box"

/* Fails `reply` with a command's "[OPTION: ]cause; remedy". The option becomes the field, and a
 * remedy that needs a shell is replaced with `remedy`. tests/control/box_sources.py pins the words. */
bool yk_box_explain(struct yk_box_reply *reply, const char *message, const char *remedy);
/* Keeps the command's streams. If it fails, explains its last message. */
bool yk_box_command_run(struct yk_box_command *command, struct yk_box_reply *reply);
void yk_box_command_free(struct yk_box_command *command);

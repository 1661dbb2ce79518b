/* admin.h - the part of a box that runs as root. It never reads from the network. */
#pragma once

#include <stdio.h>

#include "box/settings_file.h"

#define YK_BOX_ADMIN_SOCKET YK_BOX_RUN_FOLDER "/admin.sock"

/* Reads one request from `in` and executes it. Writes two lines to `out`: the reply and, if it is
 * known, the state. */
void yk_box_admin_serve(FILE *in, FILE *out);
/* Runs at boot before any node does: detects a copied disk, and undoes an unfinished adoption
 * or request. */
bool yk_box_admin_prepare(struct yk_refusal *why);

/* restore.h - `yoke control --restore`: the part of "Continue a site" that reads the backup and asks
 * the boxes. Root starts it (box/restore.h), and it runs as the server's user. */
#pragma once

#include <stdio.h>

/* Reads one JSON object, the order, and writes one, the outcome. Unless that has `error` or the
 * order has `check`, the database to install is YK_RESTORE_STAGED; without that file, it is
 * installed already. `token` is the site to join, if there is one. With `kept`, the box's own
 * records are intact: stop the server, and repeat the order with `stopped` before installing. */
void yk_restore_serve(FILE *in, FILE *out);

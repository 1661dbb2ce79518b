/* listen.h - the TCP socket on which a server of ours listens. */
#pragma once

#include "base/endpoint.h"

/* Returns a listening socket that does not block, and writes its real port to `endpoint`. Its
 * connections have small buffers. -1, errno and `why` on an error; `slot` is the option ("--http") that
 * the refusal names. */
int yk_listen(struct yk_endpoint *endpoint, const char *slot, struct yk_refusal *why);

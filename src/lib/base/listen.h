/* listen.h - the TCP socket on which a server of ours listens. */
#pragma once

#include "base/endpoint.h"

/* Connections inherit these. 0 leaves a member other than `backlog` at the kernel's default. */
struct yk_listen_options {
    int backlog;
    int send_buffer, receive_buffer; /* bytes */
    int defer_s;                     /* for which the kernel holds back a connection without data */
};

/* Returns a listening socket that does not block, and writes its real port to `endpoint`. -1 and
 * errno on an error. */
int yk_listen_with(struct yk_endpoint *endpoint, const struct yk_listen_options *options);

/* Returns a listening socket that does not block, and writes its real port to `endpoint`. Its
 * connections have small buffers. -1, errno and `why` on an error; `slot` is the option ("--http") that
 * the refusal names. */
int yk_listen(struct yk_endpoint *endpoint, const char *slot, struct yk_refusal *why);

/* connect.h - opens a TCP connection without blocking. */
#pragma once

#include <netinet/in.h>

/* Returns a socket that is connecting, or -1 and errno. `prepare` may be NULL; it is called with
 * `context` before anything is sent. */
int yk_connect(const struct sockaddr_in *address, void (*prepare)(int fd, void *context),
               void *context);
/* Makes reads and writes fail once the peer's host has not responded for about this long. The peer
 * itself may be silent for longer. */
void yk_connection_limit_silence(int fd, int seconds);

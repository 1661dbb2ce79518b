/* encoder_socket.h - the socket for the encoders of Laptop sources, and who may connect to it. */
#pragma once

#include <sys/un.h>

/* Returns the listener, or a negated error number. Changes the umask for a moment. */
int yk_encoder_socket_open(const struct sockaddr_un *address, int backlog);
/* Returns the next connection; -1: there is none, or its user was refused. */
int yk_encoder_socket_accept(int listener);

/* packet.h - packets on a Unix socket that may carry one descriptor. */
#pragma once

#include <stdbool.h>
#include <sys/socket.h>

/* `descriptor` may be -1. `flags` are those of send(2). */
bool yk_packet_send(int socket, const void *data, size_t size, int descriptor, int flags);
/* Like recv(2). `*descriptor` is -1 if the packet has none; NULL discards it. */
ssize_t yk_packet_receive(int socket, void *out, size_t capacity, int *descriptor, int flags);

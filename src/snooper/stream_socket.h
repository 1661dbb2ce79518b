/* stream_socket.h - a socket that counts the datagrams of one media group. It is shut down for
 * writing before its first read and reads into an empty buffer, so no payload is copied. */
#pragma once

#include <netinet/in.h>

#include "base/refusal.h"
#include "snooper/stream.h"

/* The most groups that are joined at a time, each with its own socket (the kernel allows 20 for
 * one socket). */
#define YK_STREAMS_MAX 64

/* Opens the raw sockets that groups without a port need. To be called before yk_silence_seal,
 * which forbids opening them. Without the privilege none are opened, and yk_stream_open refuses
 * such groups. */
void yk_stream_reserve(void);

struct yk_stream_socket {
    int fd; /* -1: closed */
    bool reserved;
    struct ip_mreqn membership;
};

/* Joins the target's group on the given interface (`ifindex` 0: the one to which the route
 * leads). Returns false and fills `why` with the cause and the next step on an error. */
bool yk_stream_open(struct yk_stream_socket *socket, const struct yk_stream_address *target,
                    int ifindex, struct in_addr address, struct yk_refusal *why);
/* Joins an open socket's group on a second interface, unless it has done so already. */
bool yk_stream_join_also(const struct yk_stream_socket *socket, const char *interface,
                         struct yk_refusal *why);
void yk_stream_close(struct yk_stream_socket *socket);

/* Reads what has arrived, up to a limit for one call. Sets the numbers of datagrams and of bytes
 * of UDP payload. */
void yk_stream_read(struct yk_stream_socket *socket, uint64_t *packets, uint64_t *bytes);
/* Returns how many datagrams the kernel has dropped because this socket was read too slowly. */
uint64_t yk_stream_lost(const struct yk_stream_socket *socket);

#include "base/listen.h"

#include <errno.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* Bytes that the kernel buffers for one connection: the limit of what a client that stops
 * reading costs. */
#define SEND_BUFFER (64 * 1024)
#define RECEIVE_BUFFER (16 * 1024)

static int bind_socket(int fd, const struct yk_endpoint *endpoint)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(endpoint->port)};
    int on = 1, send_buffer = SEND_BUFFER, receive_buffer = RECEIVE_BUFFER;

    memcpy(&address.sin_addr, endpoint->ip, sizeof endpoint->ip);
    /* Accepted connections inherit the buffer sizes. */
    if (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
        setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &send_buffer, sizeof send_buffer) != 0 ||
        setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &receive_buffer, sizeof receive_buffer) != 0 ||
        bind(fd, (const struct sockaddr *)&address, sizeof address) != 0) {
        return -1;
    }
    return listen(fd, SOMAXCONN);
}

static bool refuse_address(const struct yk_endpoint *endpoint, const char *slot,
                           struct yk_refusal *why)
{
    const char *remedy =
        errno == EADDRINUSE      ? "another program is using the port; choose another port"
        : errno == EADDRNOTAVAIL ? "it is not a local address (see \"ip -br address\")"
        : errno == EACCES        ? "choose a port above 1023, or grant CAP_NET_BIND_SERVICE"
                                 : "choose another address or port";
    int error = errno;
    char text[YK_ENDPOINT_TEXT_MAX];

    return yk_refuse(why, YK_EXIT_CONFIG, "%s: %s: %s; %s", slot, yk_endpoint_text(text, endpoint),
                     strerror(error), remedy);
}

int yk_listen(struct yk_endpoint *endpoint, const char *slot, struct yk_refusal *why)
{
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    struct sockaddr_in address;
    socklen_t size = sizeof address;

    if (fd < 0 || bind_socket(fd, endpoint) != 0 ||
        getsockname(fd, (struct sockaddr *)&address, &size) != 0) {
        refuse_address(endpoint, slot, why);
        if (fd >= 0) {
            close(fd);
        }
        return -1;
    }
    endpoint->port = ntohs(address.sin_port);
    return fd;
}

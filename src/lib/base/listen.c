#include "base/listen.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* Bytes that the kernel buffers for one connection: the limit of what a client that stops
 * reading costs. */
#define SEND_BUFFER (64 * 1024)
#define RECEIVE_BUFFER (16 * 1024)

static bool set_option(int fd, int level, int name, int value)
{
    return value == 0 || setsockopt(fd, level, name, &value, sizeof value) == 0;
}

int yk_listen_with(struct yk_endpoint *endpoint, const struct yk_listen_options *options)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(endpoint->port)};
    socklen_t size = sizeof address;
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), error;

    if (fd < 0) {
        return -1;
    }
    memcpy(&address.sin_addr, endpoint->ip, sizeof endpoint->ip);
    if (set_option(fd, SOL_SOCKET, SO_REUSEADDR, 1) &&
        set_option(fd, SOL_SOCKET, SO_SNDBUF, options->send_buffer) &&
        set_option(fd, SOL_SOCKET, SO_RCVBUF, options->receive_buffer) &&
        set_option(fd, IPPROTO_TCP, TCP_DEFER_ACCEPT, options->defer_s) &&
        bind(fd, (const struct sockaddr *)&address, sizeof address) == 0 &&
        listen(fd, options->backlog) == 0 &&
        getsockname(fd, (struct sockaddr *)&address, &size) == 0) {
        endpoint->port = ntohs(address.sin_port);
        return fd;
    }
    error = errno;
    close(fd);
    errno = error;
    return -1;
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
    static const struct yk_listen_options options = {
        .backlog = SOMAXCONN, .send_buffer = SEND_BUFFER, .receive_buffer = RECEIVE_BUFFER};
    int fd = yk_listen_with(endpoint, &options);

    if (fd < 0) {
        refuse_address(endpoint, slot, why);
    }
    return fd;
}

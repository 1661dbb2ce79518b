#include "programs/usblink/pump.h"

#include <errno.h>
#include <poll.h>
#include <unistd.h>

#include "programs/usblink/tls.h"

/* One direction. It is filled only when it is empty, so a slow receiver holds the sender back. */
struct buffer {
    size_t from, to;
    uint8_t bytes[128 * 1024];
};

struct waits {
    struct pollfd kernel, network;
};

static bool is_empty(const struct buffer *buffer)
{
    return buffer->from == buffer->to;
}

/* Returns the bytes that a read or write of the kernel's socket has transferred. */
static size_t kernel_result(ssize_t result)
{
    if (result == 0 || (result < 0 && errno != EAGAIN && errno != EINTR)) {
        _exit(YK_LINK_RELEASED);
    }
    return result > 0 ? (size_t)result : 0;
}

static void copy_outward(SSL *tls, struct buffer *buffer, bool is_readable, struct waits *waits)
{
    size_t part;

    if (is_empty(buffer) && is_readable) {
        buffer->from = 0;
        buffer->to = kernel_result(read(YK_LINK_FD_KERNEL, buffer->bytes, sizeof buffer->bytes));
    }
    while (!is_empty(buffer)) {
        if (SSL_write_ex(tls, buffer->bytes + buffer->from, buffer->to - buffer->from, &part) !=
            1) {
            waits->network.events = (short)(waits->network.events | yk_link_tls_wanted(tls, 0));
            return;
        }
        buffer->from += part;
    }
    waits->kernel.events |= POLLIN;
}

/* Returns true when OpenSSL may hold more, which poll would not report. */
static bool copy_inward(SSL *tls, struct buffer *buffer, bool is_readable, struct waits *waits)
{
    short wanted = POLLIN;
    bool has_more = is_readable;
    size_t part;

    if (is_empty(buffer)) {
        buffer->from = buffer->to = 0;
        while (has_more && buffer->to < sizeof buffer->bytes) {
            if (SSL_read_ex(tls, buffer->bytes + buffer->to, sizeof buffer->bytes - buffer->to,
                            &part) == 1) {
                buffer->to += part;
                has_more = SSL_has_pending(tls) != 0;
            } else {
                wanted = yk_link_tls_wanted(tls, 0);
                has_more = false;
            }
        }
    }
    if (!is_empty(buffer)) {
        buffer->from += kernel_result(
            write(YK_LINK_FD_KERNEL, buffer->bytes + buffer->from, buffer->to - buffer->from));
    }
    if (is_empty(buffer)) {
        waits->network.events = (short)(waits->network.events | wanted);
    } else {
        waits->kernel.events |= POLLOUT;
    }
    return has_more;
}

_Noreturn void yk_link_pump(SSL *tls)
{
    static struct buffer outward, inward;
    bool is_kernel_readable = true, is_network_readable = true;

    for (;;) {
        struct waits waits = {{.fd = YK_LINK_FD_KERNEL}, {.fd = YK_LINK_FD_NETWORK}};
        struct pollfd fds[2];

        copy_outward(tls, &outward, is_kernel_readable, &waits);
        is_network_readable = copy_inward(tls, &inward, is_network_readable, &waits);
        fds[0] = waits.kernel;
        fds[1] = waits.network;
        (void)poll(fds, 2, is_network_readable && is_empty(&inward) ? 0 : -1);
        /* A socket that has ended is reported at each call, also while its buffer here is full. */
        if ((fds[0].revents & (POLLHUP | POLLERR)) != 0) {
            _exit(YK_LINK_RELEASED);
        }
        if ((fds[1].revents & (POLLHUP | POLLERR)) != 0 && !is_empty(&inward)) {
            _exit(YK_LINK_PEER_CLOSED);
        }
        is_kernel_readable = (fds[0].revents & POLLIN) != 0;
        is_network_readable = is_network_readable || fds[1].revents != 0;
    }
}

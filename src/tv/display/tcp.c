#include "display/tcp.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/refusal.h"

#define RECONNECT_PAUSE (200 * YK_MS)
#define RECONNECT_SPREAD_MS 200 /* so that the agents of one serial line do not retry in step */

bool yk_display_connect(const struct yk_display_worker *worker, const struct yk_endpoint *at,
                        int *fd)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(at->port)};
    int error = 0;
    socklen_t size = sizeof error;

    memcpy(&address.sin_addr, at->ip, sizeof at->ip);
    *fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (*fd < 0 ||
        (connect(*fd, (struct sockaddr *)&address, sizeof address) != 0 && errno != EINPROGRESS) ||
        !yk_display_worker_wait(worker, *fd, POLLOUT, yk_now() + YK_DISPLAY_ANSWER_LIMIT) ||
        getsockopt(*fd, SOL_SOCKET, SO_ERROR, &error, &size) != 0) {
        return false;
    }
    errno = error;
    return error == 0;
}

void yk_display_disconnect(int *fd)
{
    if (*fd >= 0) {
        close(*fd);
    }
    *fd = -1;
}

bool yk_display_pause(const struct yk_display_worker *worker, int *fd)
{
    unsigned dice = 0;

    (void)yk_random(&dice, sizeof dice, &(struct yk_refusal){0});
    yk_display_disconnect(fd);
    yk_display_worker_wait(worker, -1, 0,
                           yk_now() + RECONNECT_PAUSE + dice % RECONNECT_SPREAD_MS * YK_MS);
    return errno != ECANCELED;
}

bool yk_display_receive(const struct yk_display_worker *worker, int fd, uint8_t *byte,
                        yk_time until)
{
    while (yk_display_worker_wait(worker, fd, POLLIN, until)) {
        ssize_t got = recv(fd, byte, 1, 0);

        if (got >= 0 || (errno != EAGAIN && errno != EINTR)) {
            errno = got == 0 ? ECONNRESET : errno;
            return got > 0;
        }
    }
    return false;
}

#include "drivers/usbip/port/host_watch.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/connect.h"

static void end_probe(struct yk_usbip_host_watch *watch, size_t i)
{
    if (watch->probes[i] >= 0) {
        /* Closing does not remove it while a new child process still has a copy. */
        epoll_ctl(watch->epoll, EPOLL_CTL_DEL, watch->probes[i], NULL);
        close(watch->probes[i]);
        watch->probes[i] = -1;
    }
}

static void forget_probes(struct yk_usbip_host_watch *watch)
{
    while (watch->count > 0) {
        end_probe(watch, --watch->count);
    }
    watch->is_unreachable = false;
}

static void collect_answers(struct yk_usbip_host_watch *watch)
{
    struct epoll_event event;

    while (epoll_wait(watch->epoll, &event, 1, 0) == 1) {
        int error = 0;
        socklen_t size = sizeof error;

        getsockopt(event.data.fd, SOL_SOCKET, SO_ERROR, &error, &size);
        if (error == 0 || error == ECONNREFUSED || error == ECONNRESET) {
            watch->answered_at = uv_hrtime();
            forget_probes(watch);
        }
        for (size_t i = 0; i < watch->count; i++) {
            if (watch->probes[i] == event.data.fd) {
                end_probe(watch, i);
            }
        }
    }
}

/* The kernel then delays the handshake's last ACK by 200 ms, and close sends a reset. */
static void prepare_probe(int fd, void *context)
{
    static const struct linger reset = {.l_onoff = 1, .l_linger = 0};
    static const int off = 0;

    (void)context;
    setsockopt(fd, IPPROTO_TCP, TCP_QUICKACK, &off, sizeof off);
    setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
}

/* A probe that this host lacks the resources for proves nothing, and is not counted. */
static void send_probe(struct yk_usbip_host_watch *watch)
{
    int fd = yk_connect(&watch->address, prepare_probe, NULL);
    struct epoll_event event = {.events = EPOLLOUT, .data.fd = fd};

    if (fd >= 0 && epoll_ctl(watch->epoll, EPOLL_CTL_ADD, fd, &event) == 0) {
        watch->probes[watch->count++] = fd;
    } else if (fd >= 0) {
        close(fd);
    } else if (errno == ECONNREFUSED) {
        forget_probes(watch);
    } else if (errno == ENETUNREACH || errno == EHOSTUNREACH || errno == ENETDOWN) {
        watch->probes[watch->count++] = -1;
    }
}

static void on_answer(uv_poll_t *poll, int status, int events)
{
    (void)status;
    (void)events;
    collect_answers(poll->data);
}

/* Counts probes and not time, so that a pause of this process is not taken for silence. */
static void on_timer(uv_timer_t *timer)
{
    struct yk_usbip_host_watch *watch = timer->data;
    bool is_new = false;

    collect_answers(watch);
    if (watch->count == YK_USBIP_PROBES) {
        is_new = !watch->is_unreachable;
        watch->is_unreachable = true;
        end_probe(watch, 0);
        memmove(watch->probes, watch->probes + 1, --watch->count * sizeof watch->probes[0]);
    }
    send_probe(watch);
    if (is_new) {
        watch->on_unreachable(watch->owner);
    }
}

int yk_usbip_host_watch_open(struct yk_usbip_host_watch *watch, uv_loop_t *loop, void *owner,
                             void (*on_unreachable)(void *owner))
{
    int error;

    *watch = (struct yk_usbip_host_watch){
        .owner = owner, .on_unreachable = on_unreachable, .epoll = epoll_create1(EPOLL_CLOEXEC)};
    if (watch->epoll < 0) {
        return errno;
    }
    error = -uv_poll_init(loop, &watch->poll, watch->epoll);
    if (error != 0) {
        close(watch->epoll);
        return error;
    }
    uv_timer_init(loop, &watch->timer); /* cannot fail */
    watch->poll.data = watch->timer.data = watch;
    return 0;
}

void yk_usbip_host_watch_set(struct yk_usbip_host_watch *watch,
                             const struct yk_usbip_target *target)
{
    struct sockaddr_in address = {0};

    if (target != NULL && inet_pton(AF_INET, target->host, &address.sin_addr) == 1) {
        address.sin_family = AF_INET;
        address.sin_port = htons(target->port);
    }
    if (memcmp(&address, &watch->address, sizeof address) == 0) {
        return;
    }
    watch->address = address;
    watch->answered_at = 0;
    forget_probes(watch);
    if (address.sin_family == AF_INET) {
        uv_poll_start(&watch->poll, UV_READABLE, on_answer);
        uv_timer_start(&watch->timer, on_timer, 0, YK_USBIP_PROBE_MS);
    } else {
        uv_poll_stop(&watch->poll);
        uv_timer_stop(&watch->timer);
    }
}

void yk_usbip_host_watch_close(struct yk_usbip_host_watch *watch)
{
    forget_probes(watch);
    uv_close((uv_handle_t *)&watch->poll, NULL);
    uv_close((uv_handle_t *)&watch->timer, NULL);
    close(watch->epoll);
}

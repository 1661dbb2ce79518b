#include "service/notify.h"

#include <errno.h>
#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/escape.h"

#define RETRY_MS 50

/* Sets the service manager's address. A name that begins with "@" is an abstract socket, without
 * a file. */
static bool set_address(struct yk_notify *notify, const char *name)
{
    size_t size = strlen(name);

    if ((name[0] != '/' && name[0] != '@') || size >= sizeof notify->address.sun_path) {
        return false;
    }
    notify->address.sun_family = AF_UNIX;
    memcpy(notify->address.sun_path, name, size + 1);
    if (name[0] == '@') {
        notify->address.sun_path[0] = '\0';
    }
    notify->address_size = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + size);
    return true;
}

static bool is_transient(int error)
{
    return error == EAGAIN || error == EINTR || error == ENOBUFS || error == ENOMEM;
}

/* Never blocks. All services share the manager's queue, which may hold as few as 10 datagrams
 * (net.unix.max_dgram_qlen), and a lost READY or WATCHDOG gets this process killed. */
static void send_pending(uv_timer_t *retry)
{
    struct yk_notify *notify = retry->data;

    for (size_t kind = 0; kind < YK_NOTIFY_KINDS; kind++) {
        const char *text = notify->pending[kind];

        if (text != NULL &&
            sendto(notify->fd, text, strlen(text), MSG_DONTWAIT | MSG_NOSIGNAL,
                   (const struct sockaddr *)&notify->address, notify->address_size) < 0 &&
            is_transient(errno)) {
            uv_timer_start(retry, send_pending, RETRY_MS, 0);
            return;
        }
        notify->pending[kind] = NULL;
    }
}

/* `text` must stay valid until it is sent. */
static void send_state(struct yk_notify *notify, enum yk_notify_kind kind, const char *text)
{
    if (notify->fd >= 0) {
        notify->pending[kind] = text;
        send_pending(&notify->retry);
    }
}

static void send_watchdog(uv_timer_t *watchdog)
{
    send_state(watchdog->data, YK_NOTIFY_WATCHDOG, "WATCHDOG=1");
}

/* Milliseconds between two watchdog messages; 0: no watchdog is configured for this process. */
static uint64_t watchdog_period(void)
{
    const char *limit = getenv("WATCHDOG_USEC"), *pid = getenv("WATCHDOG_PID");
    uint64_t limit_us = limit != NULL ? strtoull(limit, NULL, 10) : 0;
    uint64_t period_ms = limit_us / 1000 / YK_WATCHDOG_PER_LIMIT;

    if (limit_us == 0 || (pid != NULL && strtoll(pid, NULL, 10) != getpid())) {
        return 0;
    }
    return period_ms > 0 ? period_ms : 1;
}

void yk_notify_open(struct yk_notify *notify, uv_loop_t *loop)
{
    const char *name = getenv("NOTIFY_SOCKET");
    uint64_t period_ms = watchdog_period();

    memset(notify, 0, sizeof *notify);
    notify->fd = -1;
    notify->watchdog.data = notify->retry.data = notify;
    uv_timer_init(loop, &notify->watchdog);
    uv_timer_init(loop, &notify->retry);
    if (name != NULL && set_address(notify, name)) {
        notify->fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    }
    if (notify->fd >= 0 && period_ms > 0) {
        uv_timer_start(&notify->watchdog, send_watchdog, period_ms, period_ms);
        uv_unref((uv_handle_t *)&notify->watchdog);
        send_watchdog(&notify->watchdog);
    }
    unsetenv("NOTIFY_SOCKET");
    unsetenv("WATCHDOG_USEC");
    unsetenv("WATCHDOG_PID");
}

void yk_notify_close(struct yk_notify *notify)
{
    uv_close((uv_handle_t *)&notify->watchdog, NULL);
    uv_close((uv_handle_t *)&notify->retry, NULL);
    if (notify->fd >= 0) {
        close(notify->fd);
        notify->fd = -1;
    }
}

void yk_notify_ready(struct yk_notify *notify)
{
    send_state(notify, YK_NOTIFY_READY, "READY=1");
}

void yk_notify_reloading(struct yk_notify *notify, yk_time now)
{
    snprintf(notify->reloading, sizeof notify->reloading, "RELOADING=1\nMONOTONIC_USEC=%" PRIu64,
             now / 1000);
    send_state(notify, YK_NOTIFY_RELOADING, notify->reloading);
}

void yk_notify_stopping(struct yk_notify *notify)
{
    send_state(notify, YK_NOTIFY_STOPPING, "STOPPING=1\nSTATUS=stopping");
}

bool yk_notify_wants_status(const struct yk_notify *notify, yk_time now)
{
    return notify->fd >= 0 &&
           (notify->reported_at == 0 || now - notify->reported_at >= YK_NOTIFY_PAUSE);
}

/* The line is escaped, so that a driver's text cannot end it early. */
void yk_notify_status_text(struct yk_notify *notify, const char *line, yk_time now)
{
    char escaped[YK_NOTIFY_MAX], text[sizeof notify->status];

    yk_escape(escaped, sizeof escaped, line, strlen(line));
    snprintf(text, sizeof text, "STATUS=%s", escaped);
    if (notify->fd < 0 || strcmp(notify->status, text) == 0) {
        return;
    }
    strcpy(notify->status, text);
    notify->reported_at = now;
    send_state(notify, YK_NOTIFY_STATUS, notify->status);
}

/* notify.h - reports the agent's state to the service manager (sd_notify(3): a datagram to
 * $NOTIFY_SOCKET) and keeps its watchdog satisfied from the loop. Without a service manager
 * nothing here has an effect. */
#pragma once

#include <sys/socket.h>
#include <sys/un.h>
#include <uv.h>

#include "core/wire/types.h"

#define YK_NOTIFY_MAX 384             /* bytes of a status line; a longer error text is cut */
#define YK_NOTIFY_PAUSE (250 * YK_MS) /* least time between two status lines */
#define YK_WATCHDOG_PER_LIMIT 3       /* watchdog messages sent within the watchdog's limit */

/* Pending messages are sent in this order. */
enum yk_notify_kind {
    YK_NOTIFY_RELOADING,
    YK_NOTIFY_READY,
    YK_NOTIFY_WATCHDOG,
    YK_NOTIFY_STATUS,
    YK_NOTIFY_STOPPING,
    YK_NOTIFY_KINDS
};

struct yk_notify {
    int fd; /* -1: no service manager */
    struct sockaddr_un address;
    socklen_t address_size;
    uv_timer_t watchdog, retry;
    const char *pending[YK_NOTIFY_KINDS]; /* the latest unsent message of each kind, or NULL */
    yk_time reported_at;                  /* time of the last status line; 0: never */
    char status[YK_NOTIFY_MAX + sizeof "STATUS="];
    char reloading[64];
};

/* Reads the service manager's variables and removes them from the environment, so that child
 * processes do not use them. Starts the watchdog messages. */
void yk_notify_open(struct yk_notify *notify, uv_loop_t *loop);
/* Stops all messages. The memory must stay until the loop has run once more. */
void yk_notify_close(struct yk_notify *notify);

void yk_notify_ready(struct yk_notify *notify);
void yk_notify_reloading(struct yk_notify *notify, yk_time now);
void yk_notify_stopping(struct yk_notify *notify);
/* True when a status line would be sent now: there is a service manager, and the last line is at
 * least YK_NOTIFY_PAUSE old. */
bool yk_notify_wants_status(const struct yk_notify *notify, yk_time now);
/* Sends the line if it differs from the last one. */
void yk_notify_status_text(struct yk_notify *notify, const char *line, yk_time now);

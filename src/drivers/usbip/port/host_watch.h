/* host_watch.h - finds out whether a source's host is reachable, whatever its agent does. A probe
 * is a TCP SYN to the source's port, and the host's kernel answers it, with a refusal if nothing
 * listens. The handshake is reset before it completes, so the server sees no connection. */
#pragma once

#include <netinet/in.h>
#include <uv.h>

#include "drivers/usbip/record.h"

#define YK_USBIP_PROBE_MS 500 /* between probes */
#define YK_USBIP_PROBES 7     /* unanswered in a row: the host is unreachable */
/* The longest time from the loss of the host to the call of `on_unreachable`. */
#define YK_USBIP_UNREACHABLE_MS ((YK_USBIP_PROBES + 1) * YK_USBIP_PROBE_MS)

struct yk_usbip_host_watch {
    void *owner;
    void (*on_unreachable)(void *owner); /* called from the loop when is_unreachable becomes true */
    bool is_unreachable;
    yk_time answered_at;        /* 0: never */
    struct sockaddr_in address; /* all zero: nothing is watched */
    int epoll;                  /* of the probes */
    uv_poll_t poll;
    uv_timer_t timer;
    size_t count;
    int probes[YK_USBIP_PROBES]; /* the unanswered ones, oldest first; -1: it has failed */
};

/* Returns 0 or an errno. */
int yk_usbip_host_watch_open(struct yk_usbip_host_watch *watch, uv_loop_t *loop, void *owner,
                             void (*on_unreachable)(void *owner));
/* Watches the host and port of `target`; NULL: nothing. The same ones again change nothing. */
void yk_usbip_host_watch_set(struct yk_usbip_host_watch *watch,
                             const struct yk_usbip_target *target);
/* `watch` must stay valid until the loop has closed its handles. */
void yk_usbip_host_watch_close(struct yk_usbip_host_watch *watch);

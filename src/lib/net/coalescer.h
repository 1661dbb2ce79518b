/* coalescer.h - decides when the control group's socket is read. With little traffic that is at
 * once. With much traffic a wake-up costs more than a datagram, so the socket is read every few
 * milliseconds (ADR 21). */
#pragma once

#include <uv.h>

#include "net/socket.h"

/* Datagrams a second; from this rate on they are read in batches. */
#define YK_COALESCER_DENSE 300
#define YK_COALESCER_WINDOW (100 * YK_MS) /* the time over which they are counted */
#define YK_COALESCER_PAUSE_MS 16          /* between two reads at that rate */
/* Datagrams in one read; after more, the next read comes sooner. */
#define YK_COALESCER_SOME (YK_SOCKET_BATCH / 2)
#define YK_COALESCER_SHORT_MS 1
#define YK_COALESCER_FAILED_MS 1000 /* pause after a read that failed */

/* Measures the rate of datagrams. Zeroed before first use. */
struct yk_rx_rate {
    yk_time since; /* start of the time window */
    uint64_t count;
    bool dense;
};

/* Records that `count` datagrams were read at `now`. Returns the milliseconds until the next
 * read, or -1: read as soon as a datagram arrives. */
int yk_rx_rate_add(struct yk_rx_rate *rate, size_t count, yk_time now);

struct yk_coalescer {
    uv_poll_t poll;
    uv_timer_t timer;
    struct yk_socket *socket; /* borrowed, open */
    void *owner;
    void (*ready)(void *owner); /* has to read the socket, or to call yk_coalescer_want(false) */
    struct yk_rx_rate rate;
    int pause_ms;     /* until the next read; -1: as soon as a datagram arrives */
    int pause_max_ms; /* the owner may set a lower limit than YK_COALESCER_PAUSE_MS; 0: none */
    bool wanted;
};

/* Returns 0 or a libuv error; after an error yk_coalescer_close must be called too. The memory
 * is zeroed before, and must stay until the loop has closed the handles. */
int yk_coalescer_open(struct yk_coalescer *coalescer, uv_loop_t *loop, struct yk_socket *socket,
                      void *owner, void (*ready)(void *owner));
void yk_coalescer_close(struct yk_coalescer *coalescer);

/* With `want` true, calls `ready` whenever there may be datagrams; with false, stops that. */
void yk_coalescer_want(struct yk_coalescer *coalescer, bool want);

/* Like yk_socket_read; also updates the measured rate. */
size_t yk_coalescer_read(struct yk_coalescer *coalescer);

/* Like yk_socket_renew, for a socket whose last read failed. */
bool yk_coalescer_renew(struct yk_coalescer *coalescer);

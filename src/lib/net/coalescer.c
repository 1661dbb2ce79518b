#include "net/coalescer.h"

#include "base/handle.h"

int yk_rx_rate_add(struct yk_rx_rate *rate, size_t count, yk_time now)
{
    yk_time passed = now - rate->since;

    rate->count += count;
    if (passed >= YK_COALESCER_WINDOW) {
        rate->dense = rate->count * YK_SECOND / passed >= YK_COALESCER_DENSE;
        rate->since = now;
        rate->count = 0;
    }
    if (!rate->dense || count == YK_SOCKET_BATCH) {
        return -1; /* a whole batch was read, so more datagrams probably wait */
    }
    return count > YK_COALESCER_SOME ? YK_COALESCER_SHORT_MS : YK_COALESCER_PAUSE_MS;
}

static void arm(struct yk_coalescer *coalescer);

static void call_ready(struct yk_coalescer *coalescer)
{
    coalescer->ready(coalescer->owner);
    if (coalescer->wanted) {
        arm(coalescer);
    }
}

static void readable(uv_poll_t *poll, int status, int events)
{
    (void)status;
    (void)events;
    call_ready(poll->data);
}

static void due(uv_timer_t *timer)
{
    call_ready(timer->data);
}

/* Starts or stops polling. Repeating a call that changes nothing would cost a system call. */
static void set_polling(struct yk_coalescer *coalescer, bool on)
{
    if (on == (uv_is_active((uv_handle_t *)&coalescer->poll) != 0)) {
        return;
    }
    if (on) {
        uv_poll_start(&coalescer->poll, UV_READABLE, readable);
    } else {
        uv_poll_stop(&coalescer->poll);
    }
}

static void arm(struct yk_coalescer *coalescer)
{
    set_polling(coalescer, coalescer->pause_ms < 0);
    if (coalescer->pause_ms >= 0) {
        uv_timer_start(&coalescer->timer, due, (uint64_t)coalescer->pause_ms, 0);
    }
}

int yk_coalescer_open(struct yk_coalescer *coalescer, uv_loop_t *loop, struct yk_socket *socket,
                      void *owner, void (*ready)(void *owner))
{
    coalescer->socket = socket;
    coalescer->owner = owner;
    coalescer->ready = ready;
    coalescer->pause_ms = -1;
    coalescer->rate.since = uv_hrtime();
    coalescer->poll.data = coalescer->timer.data = coalescer;
    uv_timer_init(loop, &coalescer->timer);
    return uv_poll_init(loop, &coalescer->poll, socket->fd);
}

void yk_coalescer_close(struct yk_coalescer *coalescer)
{
    coalescer->wanted = false;
    yk_handle_close(&coalescer->timer);
    yk_handle_close(&coalescer->poll);
}

void yk_coalescer_want(struct yk_coalescer *coalescer, bool want)
{
    if (want == coalescer->wanted) {
        return;
    }
    coalescer->wanted = want;
    if (want) {
        arm(coalescer);
    } else {
        set_polling(coalescer, false);
        uv_timer_stop(&coalescer->timer);
    }
}

size_t yk_coalescer_read(struct yk_coalescer *coalescer)
{
    size_t count = yk_socket_read(coalescer->socket);

    coalescer->pause_ms = yk_rx_rate_add(&coalescer->rate, count, uv_hrtime());
    if (coalescer->pause_max_ms > 0 && coalescer->pause_ms > coalescer->pause_max_ms) {
        coalescer->pause_ms = coalescer->pause_max_ms;
    }
    if (coalescer->socket->read_error != 0) {
        /* A failed socket may stay readable and fail each time. */
        coalescer->pause_ms = YK_COALESCER_FAILED_MS;
    }
    return count;
}

bool yk_coalescer_renew(struct yk_coalescer *coalescer)
{
    set_polling(coalescer, false); /* the loop still polls the old socket under this descriptor */
    return yk_socket_renew(coalescer->socket);
}

#include "cli/ping_loop.h"

#include "core/wire/times.h"

#define PINGS_AT_ONCE 64 /* their frames are about as many as a large site's own */

struct pings {
    struct yk_ping *list;
    size_t begun;
};

static void on_frame(void *owner, const struct yk_frame *frame, yk_time now)
{
    const struct pings *pings = owner;

    for (size_t i = 0; i < pings->begun; i++) {
        yk_ping_receive(&pings->list[i], frame, now);
    }
}

/* Sends the request if it is due. True while the ping has no result. */
static bool advance(struct yk_transmitter *transmitter, struct yk_ping *ping)
{
    if (yk_ping_ask(ping, yk_now())) {
        yk_transmitter_send_request(transmitter, &ping->node, ping->token);
        if (transmitter->error != 0) {
            ping->result = YK_PING_NOT_SENT;
            ping->send_error = transmitter->error;
        }
    }
    return ping->result == YK_PING_ASKING;
}

void yk_ping_loop(struct yk_transmitter *transmitter, struct yk_ping *list, size_t count)
{
    const struct yk_peers *peers = &transmitter->context->observer->site.peers;
    struct pings pings = {.list = list};

    for (;;) {
        yk_time due = YK_TIME_NEVER;
        size_t open = 0;

        for (size_t i = 0; i < count && open < PINGS_AT_ONCE; i++) {
            if (i == pings.begun) {
                yk_ping_begin(&list[pings.begun++], peers, transmitter->token++, yk_now());
            }
            if (advance(transmitter, &list[i])) {
                due = yk_earlier(due, list[i].due);
                open++;
            }
        }
        if (open == 0) {
            return;
        }
        yk_context_listen(transmitter->context, due, &pings, on_frame);
    }
}

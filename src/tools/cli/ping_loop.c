#include "cli/ping_loop.h"

#include <stdlib.h>

#include "base/natural.h"
#include "command/print.h"
#include "core/wire/times.h"

/* Both limit the requests to about as many frames as a site of 1,000 nodes sends by itself: the
 * first if the nodes answer, and the second if they do not. */
constexpr yk_time PINGS_APART = 2 * YK_MS;
constexpr size_t PINGS_AT_ONCE = 192;

struct pings {
    struct yk_ping *list;
    size_t begun;
};

static int by_id(const void *a, const void *b)
{
    const struct yk_ping *left = a, *right = b;

    return yk_natural_compare(left->node.text, right->node.text);
}

struct yk_ping *yk_pings_for_site(struct yk_context *context, struct yk_local *local, size_t *count,
                                  struct yk_refusal *why)
{
    const struct yk_peers *peers = &context->observer->site.peers;
    const struct yk_peer *peer = nullptr;
    struct yk_ping *pings;

    yk_progress("checking all nodes; this takes up to 30 s, and longer if many do not answer");
    yk_local_learn(local, context);
    if (!yk_context_join(context, why)) {
        return nullptr;
    }
    if (!context->is_complete) { /* for several announcements of each node, in case some are lost */
        yk_context_listen_until(context, context->joined + YK_PEER_TIMEOUT);
        yk_local_learn_after_silence(local, context);
    }
    yk_local_print_isolation(local, context);
    if ((pings = yk_new((2 * peers->table.count + 1) * sizeof *pings, why)) == nullptr) {
        return nullptr;
    }
    for (*count = 0; (peer = yk_peers_next(peers, peer)) != nullptr; ++*count) {
        pings[*count].node = peer->entry.id;
    }
    if (*count == 0) {
        yk_print_error("no nodes found");
        yk_context_explain_silence(context);
    }
    qsort(pings, *count, sizeof *pings, by_id);
    return pings;
}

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
    yk_time next_begin = yk_now();

    for (;;) {
        yk_time due = YK_TIME_NEVER;
        size_t open = 0;

        for (size_t i = 0; i < count && open < PINGS_AT_ONCE; i++) {
            if (i == pings.begun && yk_now() < next_begin) {
                due = yk_earlier(due, next_begin);
                break;
            }
            if (i == pings.begun) {
                yk_ping_begin(&list[pings.begun++], peers, transmitter->token++, yk_now());
                next_begin += list[i].result == YK_PING_ASKING ? PINGS_APART : 0;
            }
            if (advance(transmitter, &list[i])) {
                due = yk_earlier(due, list[i].due);
                open++;
            }
        }
        if (due == YK_TIME_NEVER) {
            return;
        }
        yk_context_listen(transmitter->context, due, &pings, on_frame);
    }
}

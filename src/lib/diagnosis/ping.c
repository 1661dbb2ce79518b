#include "diagnosis/ping.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "base/refusal.h"
#include "core/wire/node_event.h"

/* An answer is an ordinary announcement, so only its time can tell. A node also announces itself
 * early when it starts or changes. Two answers are therefore needed, each after a pause of its own,
 * which no steady rhythm fits. A node delays an answer until 250 ms after its last announcement. */
#define ANSWERS 2
static const yk_time pauses[ANSWERS] = {260 * YK_MS, 600 * YK_MS};
#define SCATTER (32 * YK_MS) /* added to the pauses, so that two tools take turns */
/* The shortest regular interval, less the rounding of timestamps. */
#define REGULAR_MS ((int64_t)((YK_ANN_INTERVAL - YK_ANN_INTERVAL / 4) / YK_MS) - 2)
/* A node at its limit ignores requests for one interval. That all of them are lost in two more is
 * less likely than one in 100,000, at a loss of 10 %. */
#define SILENCES 3
#define REQUESTS_PER_SILENCE 4
#define LOOPBACK_NETWORK 127
#define TIMEOUT (5300 * YK_MS) /* 6 s, less the longest wait between two requests */

/* Both members are yoke's own, like the request. On the loopback interface, there is no `address`. */
static bool is_yoke_agent(const struct yk_peer *node)
{
    return node->traits.address.ip[0] != 0 ||
           (node->source.address.ip[0] == LOOPBACK_NETWORK && node->traits.can != 0);
}

void yk_ping_begin(struct yk_ping *ping, const struct yk_peers *peers, yk_time now)
{
    const struct yk_peer *node = yk_peers_find(peers, &ping->node);

    *ping = (struct yk_ping){.node = ping->node, .began = now, .due = now};
    if (node == NULL || node->presence != YK_PRESENCE_LIVE) {
        ping->result = YK_PING_OFFLINE;
    } else if (!is_yoke_agent(node)) {
        ping->result = YK_PING_FOREIGN;
    } else {
        ping->is_relayed = yk_peer_place(node).network != YK_OWN_NETWORK;
    }
}

static yk_time timeout_of(const struct yk_ping *ping)
{
    if (ping->announced_ms == 0) {
        return YK_LISTEN_TIME;
    }
    return ping->silences > 0 ? 2 * TIMEOUT : TIMEOUT;
}

bool yk_ping_ask(struct yk_ping *ping, yk_time now)
{
    if (ping->result == YK_PING_ASKING && now >= ping->began + timeout_of(ping)) {
        ping->result = ping->announced_ms == 0 ? YK_PING_OFFLINE : YK_PING_UNCLEAR;
    }
    if (ping->result != YK_PING_ASKING || now < ping->due) {
        return false;
    }
    ping->requests++;
    ping->asked_at = now;
    ping->due = now + YK_ASK_APART;
    return true;
}

static void on_announcement(struct yk_ping *ping, int64_t ts_ms, yk_time now)
{
    bool is_first = ping->announced_ms == 0;
    bool is_early = !is_first && ts_ms - ping->announced_ms < REGULAR_MS;

    if (is_early) {
        ping->silences = 0;
    } else if (!is_first && ping->requests >= REQUESTS_PER_SILENCE) {
        ping->silences++;
    }
    if (ping->requests > 0 && !ping->is_contested) {
        ping->delay = now - ping->asked_at;
        if (is_early && ping->requests == 1 && ping->delay < YK_ASK_APART) {
            ping->answers++;
        } else {
            ping->answers = 0;
        }
    }
    if (ping->answers == ANSWERS) {
        ping->result = YK_PING_YES;
    } else if (ping->silences == SILENCES) {
        ping->result = ping->is_relayed ? YK_PING_RELAYED : YK_PING_NO;
    } else {
        ping->announced_ms = ts_ms;
        ping->requests = 0;
        ping->is_contested = false;
        ping->due = now + pauses[ping->answers] + ping->began % SCATTER;
    }
}

void yk_ping_receive(struct yk_ping *ping, const struct yk_frame *frame, yk_time now)
{
    struct yk_id asked;

    if (ping->result != YK_PING_ASKING) {
        return;
    }
    if (frame->type == YK_TYPE_ANN && yk_id_equal(&frame->origin, &ping->node)) {
        on_announcement(ping, frame->ts_ms, now);
    } else if (yk_announce_event_read(frame, &asked) && yk_id_equal(&asked, &ping->node)) {
        ping->is_contested = true;
    }
}

void yk_ping_add_doubt(struct yk_check *check, const struct yk_ping *ping)
{
    static const char *const doubts[] = {
        [YK_PING_OFFLINE] = "nothing was received from it, so it may be offline",
        [YK_PING_FOREIGN] = "it may be another implementation, which need not answer",
        [YK_PING_RELAYED] = "it does not answer, but relays may not pass the request on",
        [YK_PING_UNCLEAR] = "no clear answer, as when another command asks it too; try again",
        [YK_PING_NOT_SENT] = "this host cannot send: "};

    assert(doubts[ping->result] != NULL);
    yk_append(check->text, sizeof check->text, ": ", "%s%s", doubts[ping->result],
              ping->send_error != 0 ? strerror(ping->send_error) : "");
}

struct yk_check yk_ping_check(const struct yk_ping *ping, const char *key)
{
    struct yk_check check = {.name = "hears", .verdict = YK_CHECK_UNCHECKED};
    const char *node = ping->node.text;

    if (ping->result == YK_PING_YES) {
        check.verdict = YK_CHECK_OK;
        snprintf(check.text, sizeof check.text, "%s hears this host: it answered in %.1f ms", node,
                 (double)ping->delay / YK_MS);
    } else if (ping->result == YK_PING_NO) {
        check.verdict = YK_CHECK_BROKEN;
        snprintf(check.text, sizeof check.text,
                 "%s does not hear this host: it keeps announcing itself, but never answers", node);
        snprintf(check.next, sizeof check.next,
                 "look for a firewall or a network filter from this host to the node; then check "
                 "this host's clock%s%s",
                 key[0] != '\0' ? ", and that the node has the key " : "", key);
    } else {
        snprintf(check.text, sizeof check.text, "not checked whether %s hears this host", node);
        yk_ping_add_doubt(&check, ping);
    }
    return check;
}

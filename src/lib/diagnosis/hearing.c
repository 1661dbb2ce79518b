#include "diagnosis/hearing.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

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
#define PATIENCE (5300 * YK_MS) /* 6 s, less the longest wait between two requests */

void yk_hearing_begin(struct yk_hearing *hearing, const struct yk_peers *peers, yk_time now)
{
    const struct yk_peer *node = yk_peers_find(peers, &hearing->node);

    *hearing = (struct yk_hearing){.node = hearing->node, .began = now, .due = now};
    if (node == NULL || node->presence != YK_PRESENCE_LIVE) {
        hearing->result = YK_HEARS_OFFLINE;
    } else if (node->traits.address.ip[0] == 0) { /* this trait is yoke's own, like the request */
        hearing->result = YK_HEARS_FOREIGN;
    } else {
        hearing->is_relayed = yk_peer_place(node).network != YK_OWN_NETWORK;
    }
}

static yk_time patience(const struct yk_hearing *hearing)
{
    if (hearing->announced_ms == 0) {
        return YK_LISTEN_TIME;
    }
    return hearing->silences > 0 ? 2 * PATIENCE : PATIENCE;
}

bool yk_hearing_ask(struct yk_hearing *hearing, yk_time now)
{
    if (hearing->result != YK_HEARS_ASKING || now < hearing->due) {
        return false;
    }
    if (now >= hearing->began + patience(hearing)) {
        hearing->result = YK_HEARS_UNCLEAR;
        return false;
    }
    hearing->requests++;
    hearing->asked_at = now;
    hearing->due = now + YK_ASK_APART;
    return true;
}

static void on_announcement(struct yk_hearing *hearing, int64_t ts_ms, yk_time now)
{
    bool is_first = hearing->announced_ms == 0;
    bool is_early = !is_first && ts_ms - hearing->announced_ms < REGULAR_MS;

    if (is_early) {
        hearing->silences = 0;
    } else if (!is_first && hearing->requests >= REQUESTS_PER_SILENCE) {
        hearing->silences++;
    }
    if (hearing->requests > 0 && !hearing->is_contested) {
        hearing->delay = now - hearing->asked_at;
        if (is_early && hearing->requests == 1 && hearing->delay < YK_ASK_APART) {
            hearing->answers++;
        } else {
            hearing->answers = 0;
        }
    }
    if (hearing->answers == ANSWERS) {
        hearing->result = YK_HEARS_YES;
    } else if (hearing->silences == SILENCES) {
        hearing->result = hearing->is_relayed ? YK_HEARS_RELAYED : YK_HEARS_NO;
    } else {
        hearing->announced_ms = ts_ms;
        hearing->requests = 0;
        hearing->is_contested = false;
        hearing->due = now + pauses[hearing->answers] + hearing->began % SCATTER;
    }
}

void yk_hearing_receive(struct yk_hearing *hearing, const struct yk_frame *frame, yk_time now)
{
    struct yk_id asked;

    if (hearing->result != YK_HEARS_ASKING) {
        return;
    }
    if (frame->type == YK_TYPE_ANN && yk_id_equal(&frame->origin, &hearing->node)) {
        on_announcement(hearing, frame->ts_ms, now);
    } else if (yk_announce_event_read(frame, &asked) && yk_id_equal(&asked, &hearing->node)) {
        hearing->is_contested = true;
    }
}

struct yk_check yk_hearing_check(const struct yk_hearing *hearing, const char *key)
{
    static const char *const unproven[] = {
        [YK_HEARS_OFFLINE] = "it is offline",
        [YK_HEARS_FOREIGN] = "it may be another implementation, which need not answer",
        [YK_HEARS_RELAYED] = "it does not answer, but relays may not pass the request on",
        [YK_HEARS_UNCLEAR] = "no clear answer was received; try again",
        [YK_HEARS_NOT_SENT] = "this host cannot send: "};
    struct yk_check check = {.name = "hears", .verdict = YK_CHECK_UNCHECKED};
    const char *node = hearing->node.text;

    assert(hearing->result != YK_HEARS_ASKING);
    if (hearing->result == YK_HEARS_YES) {
        check.verdict = YK_CHECK_OK;
        snprintf(check.text, sizeof check.text, "%s hears this host: it answered in %.1f ms", node,
                 (double)hearing->delay / YK_MS);
    } else if (hearing->result == YK_HEARS_NO) {
        check.verdict = YK_CHECK_BROKEN;
        snprintf(check.text, sizeof check.text,
                 "%s does not hear this host: it keeps announcing itself, but never answers", node);
        snprintf(check.next, sizeof check.next,
                 "look for a firewall or a network filter in that direction, and check this host's "
                 "clock%s%s",
                 key[0] != '\0' ? ", and that the node has the key " : "", key);
    } else {
        snprintf(check.text, sizeof check.text, "not checked whether %s hears this host: %s%s",
                 node, unproven[hearing->result],
                 hearing->send_error != 0 ? strerror(hearing->send_error) : "");
    }
    return check;
}

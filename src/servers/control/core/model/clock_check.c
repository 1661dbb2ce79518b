#include "control/core/model/clock_check.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/duration.h"
#include "control/core/model/box_nodes.h"
#include "control/core/model/devices.h"
#include "control/core/model/hosts.h"
#include "control/core/model/notes.h"

#define REVIEW_INTERVAL YK_SECOND
/* Each node announces itself within this time. Until then, frames that were queued during a pause
 * can dispute a correct clock, and a node on the server's own host can confirm a wrong one. */
#define SETTLE_TIME YK_LISTEN_TIME

static const char *server_remedy(const struct yk_control *control)
{
    return control->is_on_box
               ? YK_CLOCK_BOX_REMEDY
               : "set the time on its host (\"timedatectl\"), or on the devices if they are wrong";
}

static bool blocks_frames(int64_t ahead_ms)
{
    return yk_clock_distance(ahead_ms) > YK_SEQ_FUTURE;
}

static void describe(char *out, size_t capacity, int64_t ahead_ms)
{
    char distance[YK_DURATION_MAX];

    snprintf(out, capacity, "the control server's clock is %s %s the devices' clocks%s",
             yk_duration(distance, yk_clock_distance(ahead_ms)),
             ahead_ms > 0 ? "ahead of" : "behind",
             blocks_frames(ahead_ms) ? ", so they may ignore it" : "");
}

static void report(struct yk_control *control, int64_t ahead_ms)
{
    struct yk_node_clocks *clocks = &control->clocks;
    bool changes_reach = blocks_frames(ahead_ms) != blocks_frames(clocks->reported_ms);
    char text[YK_REFUSAL_MAX] = "";

    /* Each new text is logged, so jitter must not change it. */
    if (!changes_reach && (ahead_ms == 0) == (clocks->reported_ms == 0) &&
        !yk_clock_is_apart(ahead_ms - clocks->reported_ms)) {
        return;
    }
    clocks->reported_ms = ahead_ms;
    if (ahead_ms != 0) {
        describe(text, sizeof text, ahead_ms);
    }
    yk_note_advise(control, YK_NOTE_CLOCK, text, server_remedy(control));
}

static int compare_differences(const void *a, const void *b)
{
    int64_t left = *(const int64_t *)a;
    int64_t right = *(const int64_t *)b;

    return (left > right) - (left < right);
}

/* Of two middle values the smaller counts, so one wrong node of two is not our fault. */
static enum yk_clock_verdict compare_samples(struct yk_node_clocks *clocks, yk_time now)
{
    yk_time tolerance = clocks->verdict == YK_CLOCK_DISPUTED ? YK_CLOCK_LEVEL : YK_CLOCK_APART;
    int64_t sorted[YK_CLOCK_PEERS];
    size_t count = 0;

    for (size_t i = 0; i < YK_CLOCK_PEERS; i++) {
        if (now < clocks->samples[i].expires) {
            sorted[count++] = clocks->samples[i].ahead_ms;
        }
    }
    if (count == 0) {
        return YK_CLOCK_UNKNOWN;
    }
    qsort(sorted, count, sizeof *sorted, compare_differences);

    int64_t low = sorted[(count - 1) / 2];
    int64_t high = sorted[count / 2];

    clocks->ahead_ms = yk_clock_distance(low) < yk_clock_distance(high) ? low : high;
    return yk_clock_distance(clocks->ahead_ms) > tolerance ? YK_CLOCK_DISPUTED : YK_CLOCK_CONFIRMED;
}

void yk_clock_review(struct yk_control *control)
{
    struct yk_node_clocks *clocks = &control->clocks;
    enum yk_clock_verdict before = clocks->verdict;

    clocks->verdict = compare_samples(clocks, control->now);
    clocks->review_at = control->now + REVIEW_INTERVAL;
    if (clocks->verdict != YK_CLOCK_UNKNOWN) {
        yk_control_note(control, YK_NOTE_CLOCK_JUMP, "");
    }
    if (clocks->verdict != before) {
        clocks->settled_at = control->now + SETTLE_TIME;
    }

    bool is_settled = yk_control_is_due(control, clocks->settled_at);

    if (clocks->verdict != YK_CLOCK_DISPUTED) {
        report(control, 0);
        return;
    }
    if (is_settled) {
        report(control, clocks->ahead_ms);
    }
    yk_control_wake_at(control, clocks->review_at); /* dropped frames set no timer of their own */
}

/* The node's slot, else an expired one; NULL: other nodes use all of them. */
static struct yk_clock_sample *find_slot(struct yk_node_clocks *clocks, const struct yk_id *node,
                                         yk_time now)
{
    struct yk_clock_sample *expired = NULL;

    for (size_t i = 0; i < YK_CLOCK_PEERS; i++) {
        if (yk_id_equal(&clocks->samples[i].node, node)) {
            return &clocks->samples[i];
        }
        if (clocks->samples[i].expires <= now) {
            expired = &clocks->samples[i];
        }
    }
    return expired;
}

void yk_clock_receive(struct yk_control *control, const struct yk_received_frame *received)
{
    const struct yk_receiver *receiver = &control->observer.site.receiver;
    const struct yk_frame *frame = &received->frame;
    struct yk_node_clocks *clocks = &control->clocks;
    bool is_usable = received->verdict == YK_DROP_NONE ||
                     (received->verdict == YK_DROP_STALE &&
                      yk_receiver_is_ahead(receiver, frame->seq, control->now));
    struct yk_clock_sample *slot = is_usable && frame->type == YK_TYPE_ANN
                                       ? find_slot(clocks, &frame->origin, control->now)
                                       : NULL;

    if (slot == NULL) {
        return;
    }

    bool is_new = slot->expires <= control->now;
    int64_t wall_ns = (int64_t)yk_wall_at(&receiver->wall, control->now);

    *slot = (struct yk_clock_sample){.node = frame->origin,
                                     .ahead_ms = -yk_clock_ahead(frame->ts_ms, wall_ns),
                                     .expires = control->now + YK_PEER_TIMEOUT};
    if (is_new || clocks->review_at <= control->now) {
        yk_clock_review(control);
    }
}

void yk_clock_reset(struct yk_control *control)
{
    memset(control->clocks.samples, 0, sizeof control->clocks.samples);
    yk_clock_review(control);
}

struct yk_clock_reading yk_clock_read(const struct yk_control *control)
{
    const struct yk_node_clocks *clocks = &control->clocks;
    bool is_early = clocks->verdict == YK_CLOCK_CONFIRMED && control->now < clocks->settled_at;

    return (struct yk_clock_reading){.wall_ms = yk_control_wall_ms(control),
                                     .monotonic_ms = (int64_t)(control->now / YK_MS),
                                     .verdict = is_early ? YK_CLOCK_UNKNOWN : clocks->verdict};
}

void yk_clock_annotate(const struct yk_control *control, json_t *object)
{
    if (control->clocks.verdict == YK_CLOCK_DISPUTED) {
        json_object_set_new(object, "clock_ahead_ms", json_integer(control->clocks.ahead_ms));
    }
}

bool yk_clock_explain_refusal(const struct yk_control *control, const struct yk_id *node,
                              struct yk_trouble *trouble)
{
    return control->clocks.verdict != YK_CLOCK_DISPUTED &&
           yk_control_why_unheard(control, node).why != 0 &&
           yk_clock_explain(control, node, trouble);
}

/* A remedy that needs a shell stays a part of the cause, which the web UI does not show to staff. */
static void advise(struct yk_trouble *trouble, bool is_on_box, const char *in_shell)
{
    trouble->remedy_at = is_on_box ? strlen(trouble->text) + strlen("; ") : 0;
    yk_append(trouble->text, YK_TROUBLE_MAX, "; ", "%s",
              is_on_box ? YK_CLOCK_BOX_REMEDY : in_shell);
}

bool yk_clock_explain(const struct yk_control *control, const struct yk_id *node,
                      struct yk_trouble *trouble)
{
    const struct yk_site *site = &control->observer.site;
    struct yk_refused refused = yk_control_why_unheard(control, node);
    const struct yk_peer *peer = yk_peers_find(&site->peers, node);
    bool is_ahead = refused.why == YK_REFUSED_AHEAD && refused.at >= site->receiver.wall.at;
    bool is_behind = peer != NULL && peer->presence == YK_PRESENCE_LIVE && peer->has_clock &&
                     peer->last_ann >= site->receiver.wall.at &&
                     blocks_frames(peer->clock_ahead_ms);

    if (control->clocks.verdict == YK_CLOCK_DISPUTED && blocks_frames(control->clocks.ahead_ms)) {
        describe(trouble->text, YK_TROUBLE_MAX, control->clocks.ahead_ms);
        advise(trouble, control->is_on_box, server_remedy(control));
        return true;
    }

    bool was_ahead = refused.why == YK_REFUSED_HIGH;

    if (is_ahead || is_behind || was_ahead) {
        snprintf(trouble->text, YK_TROUBLE_MAX, "its clock %s over an hour %s the control server's",
                 was_ahead ? "was" : "is", is_ahead || was_ahead ? "ahead of" : "behind");
        advise(trouble, yk_box_of(control, node->text) != NULL,
               was_ahead ? "run \"yoke list\" on its host for instructions"
                         : "set the time on its host (\"timedatectl\")");
    }
    return is_ahead || is_behind || was_ahead;
}

/* Rules on what a sender does from frame to frame, and what is remembered for them. Frames may
 * arrive late, and we may be delayed and read many at once. So a time counts only when our clock
 * and the sender's own timestamps agree on it. */
#include "core/wire/body_hash.h"
#include "snooper/conformance/internal.h"

#define REPEAT_LEAST YK_SECOND      /* the network duplicates within milliseconds */
#define REORDERED_MS INT64_C(2000)  /* reordered frames are closer together */
#define SILENT_LEAST (3500 * YK_MS) /* the longest interval with jitter, and a second */
#define HASTY_MOST (1300 * YK_MS)   /* the shortest interval, less network delays */
/* A node announces itself five times when its network returns, which a listener cannot see. This
 * many in a row exceed two such bursts, as from a link that came up twice. */
#define HASTY_ROW 11
#define STIR_MEMORY YK_SECOND
#define DROPS_MOST (1800 * YK_MS)
/* So few numbers after a bye, the node has not restarted: a restart skips a block. */
#define BYE_LIFE 8

static bool is_stale(const struct yk_rule_context *context)
{
    return context->received->verdict == YK_DROP_STALE && context->sender != NULL &&
           context->received->frame.seq <= context->sender->seq;
}

static bool is_elsewhere(const struct yk_rule_context *context)
{
    return memcmp(context->received->from.ip, context->sender->from.ip,
                  sizeof context->sender->from.ip) != 0;
}

/* A stale frame from another address is a copy or comes from a second sender; other rules report
 * those. */
static bool is_stale_here(const struct yk_rule_context *context)
{
    return is_stale(context) && !is_elsewhere(context);
}

bool yk_rule_seq_back(struct yk_rule_context *context)
{
    const struct yk_frame *frame = &context->received->frame;

    return is_stale_here(context) && frame->seq < context->sender->seq &&
           frame->ts_ms > context->sender->ts_ms &&
           yk_rule_report(context, "seq %llu after %llu", (unsigned long long)frame->seq,
                          (unsigned long long)context->sender->seq);
}

bool yk_rule_seq_reused(struct yk_rule_context *context)
{
    return is_stale_here(context) && context->received->frame.seq == context->sender->seq &&
           yk_rule_report(context, "two frames with seq %llu",
                          (unsigned long long)context->sender->seq);
}

/* True for a frame that was sent again, and not only duplicated or reordered by the network. */
static bool is_old_frame(const struct yk_rule_context *context)
{
    const struct yk_sender *sender = context->sender;
    const struct yk_received_frame *received = context->received;

    if (is_stale(context)) {
        return received->frame.seq < sender->seq &&
               received->frame.ts_ms < sender->ts_ms - REORDERED_MS;
    }
    return received->verdict == YK_DROP_DUP && sender != NULL &&
           received->now - sender->received > REPEAT_LEAST;
}

bool yk_rule_repeated(struct yk_rule_context *context)
{
    return is_old_frame(context) && !is_elsewhere(context) &&
           yk_rule_report(context, "%s with seq %llu again",
                          yk_type_name(context->received->frame.type),
                          (unsigned long long)context->received->frame.seq);
}

bool yk_rule_foreign(struct yk_rule_context *context)
{
    const uint8_t *ip = context->sender != NULL ? context->sender->from.ip : NULL;
    bool is_copy =
        ip != NULL && (context->received->verdict == YK_DROP_DUP || is_old_frame(context));

    return is_copy && is_elsewhere(context) &&
           yk_rule_report(context, "%s with seq %llu, first sent by %u.%u.%u.%u",
                          yk_type_name(context->received->frame.type),
                          (unsigned long long)context->received->frame.seq, ip[0], ip[1], ip[2],
                          ip[3]);
}

bool yk_rule_two_senders(struct yk_rule_context *context)
{
    const struct yk_peer *peer =
        yk_peers_find(&context->observer->site.peers, &context->received->frame.origin);
    struct yk_address other;

    if (peer == NULL || !peer->source.is_two ||
        (context->sender != NULL && context->sender->two_reported)) {
        return false;
    }
    other = peer->source.other;
    if (memcmp(other.ip, context->received->from.ip, sizeof other.ip) == 0) {
        other = peer->source.address;
    }
    return yk_rule_report(context, "the other is %u.%u.%u.%u:%u", other.ip[0], other.ip[1],
                          other.ip[2], other.ip[3], other.port);
}

/* ---- time */

/* The time between two frames by our clock and by the sender's. */
struct gap {
    yk_time ours, its;
};

static struct gap gap_since(const struct yk_received_frame *received, yk_time then, int64_t ts_ms)
{
    int64_t its = received->frame.ts_ms > ts_ms ? received->frame.ts_ms - ts_ms : 0;
    /* Limited to a day, as the sender's clock may have any value. */
    const int64_t most = YK_HOUR * 24 / YK_MS;

    return (struct gap){received->now - then, (uint64_t)(its < most ? its : most) * YK_MS};
}

bool yk_rule_silent(struct yk_rule_context *context)
{
    const struct yk_sender *sender = context->sender;
    struct gap gap;

    if (sender == NULL || !sender->announced || !sender->gapless || sender->cannot_save ||
        sender->bye_seq != 0 || context->received->frame.seq != sender->seq + 1) {
        return false;
    }
    gap = gap_since(context->received, sender->ann_at, sender->ann_ts_ms);
    return gap.ours > SILENT_LEAST && gap.its > SILENT_LEAST &&
           yk_rule_report(context, "%.1f s after the previous one, with no frames missed",
                          (double)gap.ours / (double)YK_SECOND);
}

/* True for an unchanged announcement that came too early without a reason. Reasons are a
 * keyframe request, an event or acknowledgment of the sender, and an intent or settings for it (it
 * answers outdated ones by announcing what is in effect). */
static bool is_hasty(const struct yk_rule_context *context)
{
    const struct yk_sender *sender = context->sender;
    struct gap gap;

    if (sender == NULL || !sender->announced ||
        sender->body != yk_body_hash(&context->observer->site.receiver.decoder) ||
        context->received->frame.as.ann.wants_key_frame ||
        (sender->stirred != 0 && sender->stirred + STIR_MEMORY >= sender->ann_at)) {
        return false;
    }
    gap = gap_since(context->received, sender->ann_at, sender->ann_ts_ms);
    return gap.ours < HASTY_MOST && gap.its < HASTY_MOST;
}

bool yk_rule_hasty(struct yk_rule_context *context)
{
    return is_hasty(context) && context->sender->hasty + 1 >= HASTY_ROW &&
           yk_rule_report(context, "%u in a row, the last after %.1f s", context->sender->hasty + 1,
                          (double)(context->received->now - context->sender->ann_at) /
                              (double)YK_SECOND);
}

bool yk_rule_drops_rate(struct yk_rule_context *context)
{
    const struct yk_sender *sender = context->sender;
    struct gap gap;

    if (context->received->frame.as.evt.event != YK_EVENT_RX_DROP || sender == NULL ||
        sender->drops_at == 0) {
        return false;
    }
    gap = gap_since(context->received, sender->drops_at, sender->drops_ts_ms);
    return gap.ours < DROPS_MOST && gap.its < DROPS_MOST &&
           yk_rule_report(context, "again after %.1f s", (double)gap.ours / (double)YK_SECOND);
}

bool yk_rule_after_bye(struct yk_rule_context *context)
{
    const struct yk_sender *sender = context->sender;

    return sender != NULL && sender->bye_seq != 0 &&
           context->received->frame.seq - sender->bye_seq <= BYE_LIFE &&
           yk_rule_report(context, "%s after bye", yk_type_name(context->received->frame.type));
}

/* ---- memory */

static void remember_announcement(struct yk_sender *sender, const struct yk_rule_context *context)
{
    const struct yk_frame *frame = &context->received->frame;

    sender->announced = true;
    sender->role = frame->as.ann.role;
    sender->pairing = frame->as.ann.pairing;
    sender->body = yk_body_hash(&context->observer->site.receiver.decoder);
    sender->ann_at = context->received->now;
    sender->ann_ts_ms = frame->ts_ms;
    sender->gapless = true;
    sender->cannot_save = yk_faults_has(frame->as.ann.faults, YK_FAULT_STATE_NOT_SAVED);
    /* Contradictions to these versions have been reported already. */
    if (yk_version_compare(&sender->pairing.version, &sender->applied) < 0) {
        sender->applied = (struct yk_version){.n = 0};
    }
    if (yk_version_compare(&sender->pairing.version, &sender->superseded) < 0) {
        sender->superseded = (struct yk_version){.n = 0};
    }
}

static void remember_ack(struct yk_sender *sender, const struct yk_ack *ack)
{
    struct yk_version *highest = ack->applied                          ? &sender->applied
                                 : ack->reason == YK_REASON_SUPERSEDED ? &sender->superseded
                                                                       : NULL;

    if (highest != NULL && yk_version_compare(&ack->version, highest) > 0) {
        *highest = ack->version;
    }
}

static void remember_event(struct yk_sender *sender, const struct yk_received_frame *received)
{
    if (received->frame.as.evt.event == YK_EVENT_RX_DROP) {
        sender->drops_at = received->now;
        sender->drops_ts_ms = received->frame.ts_ms;
    } else if (received->frame.as.evt.event == YK_EVENT_STARTED) {
        sender->drops_at = 0;
    }
}

void yk_sender_check_address(struct yk_sender *sender, struct yk_address from)
{
    if (memcmp(sender->from.ip, from.ip, sizeof from.ip) != 0) {
        *sender = (struct yk_sender){.entry = sender->entry,
                                     .from = sender->from,
                                     .seq = sender->seq,
                                     .ts_ms = sender->ts_ms,
                                     .received = sender->received,
                                     .two_reported = sender->two_reported};
    }
}

void yk_sender_remember(struct yk_sender *sender, const struct yk_rule_context *context)
{
    const struct yk_received_frame *received = context->received;
    const struct yk_frame *frame = &received->frame;
    const struct yk_peer *peer = yk_peers_find(&context->observer->site.peers, &frame->origin);
    unsigned hasty = frame->type == YK_TYPE_ANN && is_hasty(context) ? sender->hasty + 1 : 0;

    sender->gapless = sender->gapless && frame->seq == sender->seq + 1;
    if (frame->type == YK_TYPE_ANN) {
        sender->hasty = hasty;
        remember_announcement(sender, context);
    } else {
        sender->stirred = received->now;
    }
    if (frame->type == YK_TYPE_ACK) {
        remember_ack(sender, &frame->as.ack);
    } else if (frame->type == YK_TYPE_EVT) {
        remember_event(sender, received);
    }
    sender->from = received->from;
    sender->seq = frame->seq;
    sender->ts_ms = frame->ts_ms;
    sender->received = received->now;
    sender->bye_seq = frame->type == YK_TYPE_BYE ? frame->seq : 0;
    sender->two_reported = peer != NULL && peer->source.is_two;
}

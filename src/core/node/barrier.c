#include "core/node/barrier.h"

/* Without sequence numbers a node cannot send, and its peers count it as lost. So the retries stay
 * frequent, and it announces soon after its disk works again. */
#define SAVE_RETRY_MAX (4 * YK_SECOND)

void yk_barrier_init(struct yk_barrier *barrier)
{
    *barrier = (struct yk_barrier){.saving = false};
    yk_backoff_reset(&barrier->retry);
}

static bool is_newer(const struct yk_intent *intent, const struct yk_intent *than)
{
    return yk_version_compare(&intent->version, &than->version) > 0;
}

void yk_barrier_stage(struct yk_barrier *barrier, const struct yk_intent *intent)
{
    if ((!barrier->carries || is_newer(intent, &barrier->carried)) &&
        (!barrier->staged || is_newer(intent, &barrier->intent))) {
        barrier->staged = true;
        barrier->intent = *intent;
    }
}

struct yk_pairing yk_pairing_of(const struct yk_intent *intent)
{
    struct yk_pairing pairing = {.version = intent->version};

    if (intent->op == YK_OP_PAIR) {
        pairing.producer = intent->producer;
    }
    return pairing;
}

bool yk_barrier_awaits(const struct yk_barrier *barrier, uint64_t request)
{
    return barrier->saving && request == barrier->request;
}

enum yk_save_outcome yk_barrier_persisted(struct yk_barrier *barrier, bool ok,
                                          struct yk_outbox *outbox, struct yk_intent *intent)
{
    bool carried = barrier->carries;

    barrier->saving = barrier->carries = false;
    *intent = barrier->carried;
    barrier->has_failed = !ok;
    if (!ok) {
        yk_backoff_schedule(&barrier->retry, outbox->now);
        if (barrier->retry.wait > SAVE_RETRY_MAX) {
            barrier->retry.wait = SAVE_RETRY_MAX;
        }
        return YK_SAVE_FAILED;
    }
    yk_backoff_reset(&barrier->retry);
    yk_sequence_saved(&outbox->sequence, barrier->asked.seq);
    return carried ? YK_SAVE_COMMITTED : YK_SAVE_RESERVED;
}

bool yk_barrier_is_failing(const struct yk_barrier *barrier, yk_time now)
{
    return barrier->has_failed || (barrier->saving && now >= barrier->started_at + YK_SAVE_OVERDUE);
}

/* True when a save should start now. After a failure, the next one waits for its retry; a staged
 * pairing does not. */
static bool wants_save(struct yk_barrier *barrier, const struct yk_outbox *outbox)
{
    if (barrier->staged) {
        return true;
    }
    if (!barrier->has_failed && !yk_sequence_wants_save(&outbox->sequence)) {
        return false;
    }
    return barrier->retry.due == YK_TIME_NEVER || yk_backoff_next(&barrier->retry, outbox->now);
}

void yk_barrier_pump(struct yk_barrier *barrier, const struct yk_pairing *committed,
                     struct yk_outbox *outbox)
{
    if (barrier->saving || !wants_save(barrier, outbox)) {
        return;
    }
    barrier->saving = true;
    barrier->started_at = outbox->now;
    barrier->carries = barrier->staged;
    barrier->carried = barrier->intent;
    barrier->staged = false;
    barrier->request++;
    barrier->asked.seq = yk_sequence_proposal(&outbox->sequence);
    barrier->asked.pairing = barrier->carries ? yk_pairing_of(&barrier->carried) : *committed;
    yk_outbox_persist(outbox, barrier->request, &barrier->asked);
}

yk_time yk_barrier_deadline(const struct yk_barrier *barrier)
{
    return barrier->saving ? YK_TIME_NEVER : barrier->retry.due;
}

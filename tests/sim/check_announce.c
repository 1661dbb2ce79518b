/* Requests to announce (docs/protocol.md#announce): a node answers in time, but never faster than
 * its minimum interval, and not more than five times in a row. */
#include "core/wire/node_event.h"
#include "sim/check.h"

#define APART (250 * YK_MS)
#define REGULAR (1500 * YK_MS)
#define ROW_MAX 5

struct record {
    yk_time announced_at; /* 0: not yet */
    yk_time owed_at;      /* when an answer is due; 0: none is */
    yk_time deadline;     /* the node's, after its last step */
    unsigned requests;    /* since the last regular interval or commit */
    unsigned answers;     /* requests that it has obeyed, in the same time */
};

static void *make(const struct world *world)
{
    return check_records(world, sizeof(struct record));
}

static void boot(void *self, struct world *world, struct agent *agent)
{
    (void)world;
    ((struct record *)self)[agent->number] = (struct record){0};
}

static bool is_request(const struct agent *agent, const struct step *step)
{
    struct yk_id node;

    return step->datagram != NULL && step->datagram->sent != NULL &&
           step->verdict == YK_DROP_NONE &&
           yk_announce_event_read(&step->datagram->sent->frame, &node) &&
           yk_id_equal(&node, &agent->id);
}

static bool announces(const struct step *step)
{
    for (size_t i = 0; i < step->effects->count; i++) {
        if (step->sent[i] != NULL && step->sent[i]->frame.type == YK_TYPE_ANN) {
            return true;
        }
    }
    return false;
}

static void step(void *self, struct world *world, struct agent *agent, const struct step *step)
{
    struct record *record = (struct record *)self + agent->number;
    yk_time now = step->input->now;
    bool is_asked = record->announced_at != 0 && is_request(agent, step);
    /* It announces now, or has moved its next announcement forward. */
    bool obeys = is_asked && now < record->deadline &&
                 (announces(step) || agent->deadline < record->deadline);

    record->deadline = agent->deadline;
    if (step->input->kind == YK_INPUT_STOP || step->after->seq_left == 0) {
        *record = (struct record){0};
        return;
    }
    if (is_asked && record->requests++ < ROW_MAX) {
        record->owed_at = record->announced_at + APART;
    }
    if (version_order(&step->pairing_before.version, &agent->view.pairing->version) != 0) {
        record->answers = 0;
    }
    check_that(world, !obeys || ++record->answers <= ROW_MAX, "requested-announcements-few", agent,
               "answers too many requests in a row");
    if (!announces(step)) {
        check_that(world, record->owed_at == 0 || now < record->owed_at, "request-is-answered",
                   agent, "was asked to announce itself, and does not");
        return;
    }
    if (now >= record->announced_at + REGULAR) {
        record->requests = record->answers = 0;
    }
    check_that(world, !obeys || now >= record->announced_at + APART, "requested-announcements-few",
               agent, "answers a request too soon");
    record->announced_at = now;
    record->owed_at = 0;
}

const struct checker check_announce = {
    .rule = "announce", .make = make, .boot = boot, .step = step};

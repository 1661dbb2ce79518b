/* Requests to announce (docs/spec/extensions.md#announce): a node answers in time, but never faster
 * than its minimum interval, and not more than five times in a row. It returns exactly the tokens
 * that it has received, or says that some are missing. */
#include <stdio.h>

#include "core/wire/node_event.h"
#include "sim/check.h"

#define APART (250 * YK_MS)
#define REGULAR (1500 * YK_MS)
#define ROW_MAX 5

struct record {
    yk_time announced_at;          /* 0: not yet */
    yk_time owed_at;               /* when an answer is due; 0: none is */
    yk_time deadline;              /* the node's, after its last step */
    unsigned requests;             /* since the last regular interval or commit */
    unsigned answers;              /* requests that it has obeyed, in the same time */
    char tokens[2 * YK_FRAME_MAX]; /* received since its last announcement */
    bool may_lose_tokens;          /* it was unable to send in that time */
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

/* Returns the first announcement of the step, or nullptr. */
static const struct yk_ann *announcement(const struct step *step)
{
    for (size_t i = 0; i < step->effects->count; i++) {
        if (step->sent[i] != NULL && step->sent[i]->frame.type == YK_TYPE_ANN) {
            return &step->sent[i]->frame.as.ann;
        }
    }
    return nullptr;
}

static bool announces(const struct step *step)
{
    return announcement(step) != nullptr;
}

static void check_tokens(struct record *record, struct world *world, struct agent *agent,
                         const struct step *step)
{
    const struct yk_ann *ann = announcement(step);
    size_t size = strlen(record->tokens);
    struct yk_id token;

    if (is_request(agent, step) && yk_announce_token_read(&step->datagram->sent->frame, &token) &&
        strstr(record->tokens, token.text) == nullptr) {
        snprintf(record->tokens + size, sizeof record->tokens - size, "%s", token.text);
    }
    if (ann != nullptr && ann->has_answers && !record->may_lose_tokens) {
        struct yk_slice listed = ann->answers, received = yk_slice_of(record->tokens);

        if (listed.size > 0 && listed.data[listed.size - 1] == '+' && listed.size < received.size) {
            received.size = --listed.size;
        }
        check_that(world, yk_slice_equal(listed, received), "tokens-are-returned", agent,
                   "answers \"%.*s\" to \"%s\"", (int)ann->answers.size, ann->answers.data,
                   record->tokens);
    }
    if (ann != nullptr) {
        record->tokens[0] = '\0';
        record->may_lose_tokens = false;
    }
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
        *record = (struct record){.may_lose_tokens = true};
        return;
    }
    check_tokens(record, world, agent, step);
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

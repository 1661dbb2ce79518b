#include "pair_rig.h"

struct pair_rig pair;

void pair_start(enum yk_op op, const char *consumer, const char *producer, enum yk_state wait,
                yk_time timeout)
{
    struct yk_request_options options = {
        .op = op, .consumer = consumer, .producer = producer, .wait = wait, .timeout = timeout};

    options.authors[0] = cli_id("op-first");
    options.authors[1] = cli_id("op-second");
    options.is_complete = pair.rig.is_complete;
    options.is_blind = pair.is_blind;
    pair.progress_bits = 0;
    yk_request_start(&pair.operation, &options, &pair.rig.observer, pair.rig.now);
}

void pair_start_pair(const char *consumer, const char *producer)
{
    pair_start(YK_OP_PAIR, consumer, producer, YK_STATE_NONE, 5 * YK_SECOND);
}

enum yk_want pair_next(void)
{
    enum yk_want want;

    while ((want = yk_request_next(&pair.operation, pair.rig.now)) == YK_WANT_PROGRESS ||
           want == YK_WANT_RELEASE) {
        if (want == YK_WANT_RELEASE) {
            yk_request_release(&pair.operation, pair.rig.now);
        } else {
            pair.progress_bits |= 1u << pair.operation.reported;
        }
    }
    return want;
}

bool pair_was_told(enum yk_progress_step tell)
{
    return (pair.progress_bits & 1u << tell) != 0;
}

void pair_hear(struct yk_frame frame)
{
    cli_hear(&pair.rig, frame);
    yk_request_receive(&pair.operation, &frame, pair.rig.now);
}

unsigned pair_pass(yk_time until)
{
    unsigned sent = 0;

    for (;;) {
        enum yk_want want = pair_next();

        if (want == YK_WANT_SEND) {
            sent++;
        } else if (want == YK_WANT_NOTHING || yk_request_deadline(&pair.operation) > until) {
            break;
        } else {
            ck_assert(yk_request_deadline(&pair.operation) > pair.rig.now);
            pair.rig.now = yk_request_deadline(&pair.operation);
        }
    }
    pair.rig.now = until > pair.rig.now ? until : pair.rig.now;
    return sent;
}

void pair_empty_room(void)
{
    cli_rig_fini(&pair.rig);
    cli_rig_init(&pair.rig);
    pair.is_blind = true;
}

void pair_room(void)
{
    cli_rig_fini(&pair.rig);
    cli_rig_init(&pair.rig);
    pair.is_blind = false;
    cli_hear(&pair.rig, cli_consumer("dec-1", "Room 3", YK_STATE_IDLE, NULL, 6, "op-before"));
    cli_hear(&pair.rig, cli_producer("enc-1", "Lobby", YK_KIND_HDMI, PAIR_MEDIA));
}

void pair_answer(bool applied, enum yk_reason reason)
{
    pair_hear(cli_ack("dec-1", &pair.operation.intent.version, applied, reason));
}

#include "drivers/input/receiver.h"

#include <assert.h>

static bool is_claiming(const struct yk_input_receiver *receiver)
{
    return receiver->stage != YK_STAGE_IDLE && receiver->stage != YK_STAGE_YIELDING;
}

static void send_message(struct yk_input_receiver *receiver, enum yk_input_message_type type,
                         yk_time now)
{
    receiver->sent = now > receiver->sent ? now : receiver->sent + 1;
    receiver->reports = 0;
    receiver->send(receiver->owner, &(struct yk_input_message){.type = type,
                                                               .token = receiver->sent,
                                                               .leds = receiver->leds,
                                                               .received = receiver->received});
}

/* Releases all keys, and enters `stage` if there is still a claim. */
static void stop_input(struct yk_input_receiver *receiver, enum yk_input_stage stage)
{
    if (receiver->stage == YK_STAGE_RECEIVING || receiver->stage == YK_STAGE_YIELDING) {
        receiver->release(receiver->owner);
    }
    receiver->stage = is_claiming(receiver) ? stage : YK_STAGE_IDLE;
}

void yk_input_receiver_claim(struct yk_input_receiver *receiver, yk_time now)
{
    assert(receiver->stage == YK_STAGE_IDLE);
    receiver->stage = YK_STAGE_ASKING;
    send_message(receiver, YK_INPUT_CLAIM, now);
    receiver->echoed = receiver->sent;
}

void yk_input_receiver_yield(struct yk_input_receiver *receiver, yk_time now)
{
    bool expects_input =
        receiver->stage == YK_STAGE_ASKING || receiver->stage == YK_STAGE_RECEIVING;

    if (is_claiming(receiver)) {
        receiver->stage = expects_input ? YK_STAGE_YIELDING : YK_STAGE_IDLE;
        send_message(receiver, YK_INPUT_YIELD, now);
    }
}

void yk_input_receiver_reset(struct yk_input_receiver *receiver)
{
    stop_input(receiver, YK_STAGE_IDLE);
    receiver->received = 0;
}

void yk_input_receiver_tick(struct yk_input_receiver *receiver, yk_time now)
{
    if (now > receiver->echoed + YK_INPUT_AGE_MAX) {
        stop_input(receiver, YK_STAGE_SILENT);
    }
    if (is_claiming(receiver)) {
        send_message(receiver, YK_INPUT_CLAIM, now);
    }
}

bool yk_input_receiver_receive(struct yk_input_receiver *receiver,
                               const struct yk_input_message *message, yk_time now)
{
    if ((message->type != YK_INPUT_REPORT && message->type != YK_INPUT_WAIT) ||
        message->token > receiver->sent) {
        return false;
    }
    if (message->type == YK_INPUT_REPORT) {
        receiver->received++;
    }
    if (receiver->stage == YK_STAGE_IDLE || message->token < receiver->echoed) {
        return true; /* of an earlier claim */
    }
    receiver->echoed = message->token;
    if (now > message->token + YK_INPUT_AGE_MAX) {
        stop_input(receiver, YK_STAGE_SILENT);
    } else if (message->type == YK_INPUT_WAIT) {
        stop_input(receiver, YK_STAGE_WAITING);
    } else {
        receiver->present(receiver->owner, &message->state);
        if (is_claiming(receiver)) {
            receiver->stage = YK_STAGE_RECEIVING;
            if (++receiver->reports == YK_INPUT_REPORTS_PER_CLAIM) {
                send_message(receiver, YK_INPUT_CLAIM, now);
            }
        }
    }
    return true;
}

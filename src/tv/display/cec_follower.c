#include "display/cec_follower.h"

#include <linux/cec-funcs.h>

static bool has_our_address(const struct yk_cec_follower *follower, const struct cec_msg *message,
                            unsigned at)
{
    return message->len >= at + 2 &&
           (message->msg[at] << 8 | message->msg[at + 1]) == follower->physical;
}

/* True for our address, and for that of a switch or AV receiver between the TV and us. */
static bool leads_to_us(const struct yk_cec_follower *follower, const struct cec_msg *message,
                        unsigned at)
{
    unsigned address = (unsigned)(message->msg[at] << 8 | message->msg[at + 1]);

    for (unsigned mask = 0xffff; (mask & 0xffff) != 0; mask <<= 4) {
        if (address == (follower->physical & mask)) {
            return true;
        }
    }
    return false;
}

static void note_route(struct yk_cec_follower *follower, const struct cec_msg *message)
{
    int opcode = cec_msg_opcode(message);
    unsigned at = opcode == CEC_MSG_ROUTING_CHANGE ? 4 : 2;

    if (opcode == CEC_MSG_STANDBY) {
        follower->is_displaced = false;
    } else if (message->len >= at + 2 && opcode == CEC_MSG_ACTIVE_SOURCE) {
        follower->is_displaced = !has_our_address(follower, message, at);
    } else if (message->len >= at + 2 &&
               (opcode == CEC_MSG_ROUTING_CHANGE || opcode == CEC_MSG_ROUTING_INFORMATION ||
                opcode == CEC_MSG_SET_STREAM_PATH)) {
        follower->is_displaced = !leads_to_us(follower, message, at);
    } else {
        return;
    }
    follower->is_on_tv =
        follower->is_displaced && message->msg[at] == 0 && message->msg[at + 1] == 0;
}

/* Only a source that the TV has chosen, or that is still selected, may announce itself: anything
 * else would undo a choice made with the remote control. */
static bool is_asked_for_source(struct yk_cec_follower *follower, const struct cec_msg *message)
{
    switch (cec_msg_opcode(message)) {
    case CEC_MSG_ACTIVE_SOURCE:
        follower->is_active = has_our_address(follower, message, 2);
        return false;
    case CEC_MSG_ROUTING_CHANGE:
        follower->is_active = has_our_address(follower, message, 4);
        return false;
    case CEC_MSG_SET_STREAM_PATH:
        follower->is_active = has_our_address(follower, message, 2);
        return follower->is_active;
    case CEC_MSG_STANDBY:
        follower->is_active = false;
        return false;
    case CEC_MSG_REQUEST_ACTIVE_SOURCE:
        return follower->is_active && !follower->is_displaced;
    default:
        return false;
    }
}

bool yk_cec_follow(struct yk_cec_follower *follower, const struct cec_msg *message,
                   struct cec_msg *reply)
{
    cec_msg_init(reply, follower->logical, cec_msg_initiator(message));
    note_route(follower, message);
    if (is_asked_for_source(follower, message)) {
        follower->is_displaced = false;
        cec_msg_active_source(reply, follower->physical);
        return true;
    }
    if (message->len < 2 || cec_msg_is_broadcast(message) ||
        cec_msg_initiator(message) == CEC_LOG_ADDR_UNREGISTERED) {
        return false;
    }
    switch (cec_msg_opcode(message)) {
    case CEC_MSG_GIVE_DEVICE_POWER_STATUS:
        cec_msg_report_power_status(reply, CEC_OP_POWER_STATUS_ON);
        return true;
    case CEC_MSG_FEATURE_ABORT:
    case CEC_MSG_REPORT_POWER_STATUS:
    case CEC_MSG_STANDBY:
    case CEC_MSG_USER_CONTROL_PRESSED:
    case CEC_MSG_USER_CONTROL_RELEASED:
        return false;
    default:
        cec_msg_feature_abort(reply, (uint8_t)cec_msg_opcode(message),
                              CEC_OP_ABORT_UNRECOGNIZED_OP);
        return true;
    }
}

bool yk_cec_hints_at_power(const struct cec_msg *message)
{
    switch (cec_msg_opcode(message)) {
    case CEC_MSG_ACTIVE_SOURCE:
    case CEC_MSG_REQUEST_ACTIVE_SOURCE:
    case CEC_MSG_ROUTING_CHANGE:
    case CEC_MSG_SET_STREAM_PATH:
    case CEC_MSG_STANDBY:
        return true;
    case CEC_MSG_REPORT_POWER_STATUS: /* if directed, it is a late reply to our own question */
        return cec_msg_is_broadcast(message);
    default:
        return false;
    }
}

/* set_request.h - sends settings to one node until it confirms them, without I/O
 * (docs/spec/extensions.md#settings). */
#pragma once

#include "core/site/peers.h"

/* For this long the event is repeated to a node that is offline, so that the agents cache it. */
#define YK_SET_OFFLINE_TIME (500 * YK_MS)

enum yk_set_outcome {
    YK_SET_RUNNING,
    YK_SET_SAVED,
    YK_SET_UNSUPPORTED, /* the node supports none of the keys */
    YK_SET_UPGRADE,     /* the node supports no settings */
    YK_SET_SUPERSEDED,  /* it has a newer, different value */
    YK_SET_WAITING,     /* it is offline or unknown, and gets them from other agents */
    YK_SET_NOT_SAVED,   /* it reports that it cannot save them */
    YK_SET_NOT_TUNED,   /* its tuner has not taken the TV channel */
    YK_SET_UNANSWERED
};

struct yk_set_request {
    struct yk_id node;
    struct yk_settings settings; /* the keys that are sent, with their stamps */
    yk_setting_set unsupported;  /* requested, but not in the node's `can` */
    yk_setting_set superseded;
    enum yk_set_outcome outcome;
    yk_time offline_until, until; /* when to give up on a node that is offline, and on any node */
    yk_time send_at, delay;
    yk_time saved_at;          /* when the node confirmed; 0: it has not */
    bool is_applying;          /* saved, but the device has not responded yet */
    enum yk_fault fault;       /* that keeps the device from following the saved values */
    enum yk_tune_result tuned; /* NONE: no TV channel was saved */
};

/* `peer` is NULL for a node that is not known. */
void yk_set_request_start(struct yk_set_request *request, const struct yk_id *node,
                          const struct yk_peer *peer, const struct yk_settings *values,
                          yk_setting_set keys, int64_t unix_ms);
/* Updates the outcome from what is known of the node. True when the event must be sent now. */
bool yk_set_request_step(struct yk_set_request *request, const struct yk_peer *peer, yk_time now);
/* When the next step is needed; YK_TIME_NEVER once there is an outcome. */
yk_time yk_set_request_deadline(const struct yk_set_request *request);

/* alert_queue.h - delivers messages to the webhook: in order, one at a time, with retries.
 *
 *   alert_queue  NUMBER: a message that has not been delivered */
#pragma once

#include "control/core/access/call.h"

#define YK_ALERT_QUEUE "alert_queue"
#define YK_ALERT_QUEUE_MAX 100
#define YK_ALERT_ATTEMPTS_MAX 20
#define YK_NOTE_ALERTS "alerts"

/* Zeroed at first. */
struct yk_alert_queue {
    enum { YK_POSTING_NOTHING, YK_POSTING_ALERT, YK_POSTING_TEST } posting;
    char key[24];      /* of the message that was posted last */
    unsigned attempts; /* that have failed for it */
    unsigned dropped;  /* messages, since the last delivery */
    yk_time retry_at;
    uint64_t test_ticket; /* of the call that waits for a test; 0: none */
};

/* Queues a message. It takes over `alert`, the member of that name. */
void yk_alert_queue_add(struct yk_control *control, struct yk_alert_queue *queue, const char *event,
                        const char *text, json_t *alert);
/* Posts a test message ahead of the queue. The call is answered with the result. */
void yk_alert_queue_test(struct yk_call *call, struct yk_alert_queue *queue);
/* Posts what is due. To be called in each step. */
void yk_alert_queue_advance(struct yk_control *control, struct yk_alert_queue *queue);
/* Handles the end of a post; see YK_CONTROL_POSTED. */
void yk_alert_queue_posted(struct yk_control *control, struct yk_alert_queue *queue,
                           const char *problem, bool is_permanent);

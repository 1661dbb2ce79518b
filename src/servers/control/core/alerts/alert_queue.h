/* alert_queue.h - delivers messages through each channel: in order, one at a time, with retries.
 * The channels do not wait for each other, and none waits for the database.
 *
 *   alert_queue  NUMBER: a message that the webhook has not accepted
 *   mail_queue   NUMBER: one that the mail server has not accepted; it also has a unique `id` */
#pragma once

#include "control/core/access/call.h"

#define YK_ALERT_QUEUE_MAX 100 /* for each channel */
#define YK_ALERT_ATTEMPTS_MAX 20
#define YK_ALERT_UNREACHED_MAX 300 /* with the longest pause, a little over three days */

/* The state of one channel. */
struct yk_alert_lane {
    enum { YK_POSTING_NOTHING, YK_POSTING_ALERT, YK_POSTING_TEST } posting;
    char key[24]; /* of the message that was posted last */
    struct yk_alert_attempts {
        yk_time unreached; /* each counts as its longest pause */
        unsigned others;
    } attempts;    /* that have failed for it */
    yk_time pause; /* after the last failure; 0: the last attempt succeeded */
    yk_time pause_ends_at;
    yk_time retry_at;
    unsigned dropped;             /* messages, since the last delivery */
    bool has_overflowed;          /* since the last delivery */
    char problem[YK_REFUSAL_MAX]; /* its part of the note; "": none */
    bool is_partial;              /* that problem concerns only some recipients */
    bool is_outdated;             /* the destination has changed since the post began */

    enum { YK_TEST_NONE, YK_TEST_PENDING, YK_TEST_PASSED, YK_TEST_FAILED } test;
    char test_text[YK_REFUSAL_MAX]; /* the receipt, or why it failed */
};

/* Zeroed at first. */
struct yk_alert_queue {
    struct yk_alert_lane lanes[YK_CHANNELS];
    uint64_t test_ticket; /* of the call that waits for a test; 0: none */
    yk_time test_until;
    json_t *tester; /* `who` of that call */
};

/* Queues a message for each channel. It takes over `alert`, the member of that name. */
void yk_alert_queue_add(struct yk_control *control, struct yk_alert_queue *queue, const char *event,
                        const char *text, json_t *alert);
/* The waiting messages of all channels. */
size_t yk_alert_queue_size(const struct yk_control *control);
/* Forgets the failures of a channel whose destination has changed. Waiting messages go to the new
 * one. */
void yk_alert_queue_redirect(struct yk_control *control, struct yk_alert_queue *queue,
                             enum yk_channel channel);
/* Posts what is due. To be called in each step. */
void yk_alert_queue_advance(struct yk_control *control, struct yk_alert_queue *queue);
/* Handles the end of a post; see YK_CONTROL_POSTED. */
void yk_alert_queue_posted(struct yk_control *control, struct yk_alert_queue *queue,
                           const struct yk_post_result *result);

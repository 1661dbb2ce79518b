/* alerting.h - sends the messages of alerts, in threads. */
#pragma once

#include "base/work.h"
#include "control/alerts/alert_config.h"

/* Sends the messages of one channel. All of it is the thread's, while that runs. */
struct yk_alert_sender {
    struct yk_alerting *alerting;
    enum yk_channel channel;
    uv_thread_t loop_thread;
    struct yk_work work;
    const struct yk_webhook_table *table;
    json_t *message;     /* NULL: it is idle */
    json_t *destination; /* as set in the web UI when the post began; NULL: the configuration's */
    struct yk_send_terms terms;
    struct yk_send_result result;
};

/* Zeroed, except the first four members. */
struct yk_alerting {
    const struct yk_alert_config *config;
    uv_loop_t *loop;
    void *owner;
    void (*posted)(void *owner, const struct yk_post_result *result);

    atomic_bool is_cancelled;
    struct yk_alert_sender senders[YK_CHANNELS];
};

/* Loads the module if a channel is configured, and checks the password file. After a failure, each
 * post tries again. */
bool yk_alerting_load(struct yk_alerting *alerting, struct yk_refusal *why);
/* Begins a post; `posted` is called when it has ended. One at a time for each channel. */
void yk_alerting_post(struct yk_alerting *alerting, const struct yk_control *control,
                      enum yk_channel channel, const json_t *message);
/* Ends all posts early. The loop must run until `posted` was called for each. */
void yk_alerting_cancel(struct yk_alerting *alerting);

#include "control/core/alerts/alert_test.h"

#include <stdio.h>

#include "control/core/alerts/destinations.h"
#include "control/core/calls/views.h"

#define TEST_LIMIT_S 25 /* the tools wait 30 s for an answer */

void yk_alert_test_start(struct yk_call *call, struct yk_alert_queue *queue, enum yk_channel only)
{
    if (queue->test_ticket != 0) {
        yk_call_refuse(call, YK_ERROR_WAIT, "a test alert is being sent; wait for its result");
        return;
    }
    queue->test_ticket = call->ticket;
    queue->test_until = call->control->now + TEST_LIMIT_S * YK_SECOND;
    queue->tester = json_incref(call->who);
    call->ticket = 0;
    for (enum yk_channel channel = 0; channel < YK_CHANNELS; channel++) {
        bool is_wanted = only == YK_CHANNELS ? channel < YK_MESSAGE_CHANNELS : only == channel;

        queue->lanes[channel].test =
            is_wanted && call->control->has_channel[channel] ? YK_TEST_PENDING : YK_TEST_NONE;
    }
}

void yk_alert_lane_end_test(struct yk_alert_lane *lane, const char *problem, const char *receipt)
{
    if (lane->test == YK_TEST_PENDING) {
        lane->test = problem[0] == 0 ? YK_TEST_PASSED : YK_TEST_FAILED;
        snprintf(lane->test_text, sizeof lane->test_text, "%s",
                 problem[0] == 0 && receipt != NULL ? receipt : problem);
    }
}

static void limit_test(struct yk_control *control, struct yk_alert_queue *queue,
                       enum yk_channel channel)
{
    struct yk_alert_lane *lane = &queue->lanes[channel];
    char problem[YK_REFUSAL_MAX];

    if (control->is_stopping) {
        yk_alert_lane_end_test(lane, "the control server is shutting down; try again later", NULL);
    } else if (!control->has_channel[channel]) {
        yk_alert_lane_end_test(lane, "the destination was removed during the test", NULL);
    } else if (lane->test == YK_TEST_PENDING && yk_control_is_due(control, queue->test_until)) {
        snprintf(problem, sizeof problem,
                 "%s%s: no result within %d s; check that server and the firewall",
                 yk_control_destination(control, channel) == NULL ? "alerts." : "",
                 yk_channel_name(channel), TEST_LIMIT_S);
        yk_alert_lane_end_test(lane, problem, NULL);
    }
}

static bool is_test_complete(const struct yk_alert_queue *queue)
{
    bool is_complete = queue->test_ticket != 0;

    for (enum yk_channel channel = 0; channel < YK_CHANNELS; channel++) {
        is_complete &= queue->lanes[channel].test != YK_TEST_PENDING;
    }
    return is_complete;
}

/* The reasons can name servers and addresses, which the log must not. */
static void log_test(struct yk_control *control, struct yk_alert_queue *queue)
{
    json_t *row = yk_row_new(control, queue->tester, "alerts");
    char results[YK_REFUSAL_MAX] = "";

    for (enum yk_channel channel = 0; channel < YK_CHANNELS; channel++) {
        if (queue->lanes[channel].test != YK_TEST_NONE) {
            yk_append(results, sizeof results, ", ", "%s %s", yk_channel_name(channel),
                      queue->lanes[channel].test == YK_TEST_PASSED ? "accepted" : "failed");
        }
    }
    json_object_set_new(row, "summary", json_sprintf("sent a test alert: %s", results));
    json_object_set(row, "test", json_true());
    yk_row_publish(control, row);
    yk_control_wake_at(control, control->save_at);
}

static void answer_test(struct yk_control *control, struct yk_alert_queue *queue)
{
    struct yk_call call = {.control = control, .ticket = queue->test_ticket};
    char problems[YK_CHANNELS * YK_REFUSAL_MAX] = "";
    json_t *results = json_array();

    for (enum yk_channel channel = 0; channel < YK_CHANNELS; channel++) {
        const struct yk_alert_lane *lane = &queue->lanes[channel];

        if (lane->test != YK_TEST_NONE) {
            json_array_append_new(results,
                                  json_pack("{s:s, s:b, s:o}", "channel", yk_channel_name(channel),
                                            "delivered", lane->test == YK_TEST_PASSED, "text",
                                            yk_text_value(lane->test_text)));
        }
        if (lane->test == YK_TEST_FAILED && !yk_text_is(problems, lane->test_text)) {
            yk_append(problems, sizeof problems, "; also, ", "%s", lane->test_text);
        }
    }
    if (!control->is_stopping) {
        log_test(control, queue);
    }
    json_decref(queue->tester);
    queue->tester = NULL;
    queue->test_ticket = 0;
    yk_call_answer(&call, "alert-test",
                   json_pack("{s:b, s:o, s:o}", "delivered", problems[0] == 0, "text",
                             yk_text_value(problems), "channels", results));
}

void yk_alert_test_advance(struct yk_control *control, struct yk_alert_queue *queue)
{
    for (enum yk_channel channel = 0; channel < YK_CHANNELS; channel++) {
        limit_test(control, queue, channel);
    }
    if (is_test_complete(queue)) {
        answer_test(control, queue);
    }
}

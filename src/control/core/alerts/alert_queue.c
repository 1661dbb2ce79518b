#include "control/core/alerts/alert_queue.h"

#include <string.h>

#include "control/core/alerts/alert_text.h"
#include "control/core/calls/views.h"

#define PAUSE_MIN (5 * YK_SECOND)
#define PAUSE_MAX (900 * YK_SECOND)
#define REJECTED_ATTEMPTS_MAX 3

/* It has no member "type": Mattermost gives that a meaning of its own. */
static json_t *message_of(const struct yk_control *control, const char *event, const char *text,
                          json_t *alert)
{
    json_t *site = yk_site_settings(control);
    const char *name = yk_text_of(site, "name");
    json_t *message = json_pack("{s:i, s:s, s:o, s:s?, s:f, s:o?}", "v", 1, "event", event, "text",
                                yk_chat_text(name != NULL ? name : "yoke", text), "site", name,
                                "time", (double)yk_control_wall_ms(control) / 1000, "alert", alert);

    json_decref(site);
    return message;
}

static const char *oldest_key(const struct yk_control *control)
{
    return json_object_iter_key(json_object_iter(yk_records(control, YK_ALERT_QUEUE)));
}

void yk_alert_queue_add(struct yk_control *control, struct yk_alert_queue *queue, const char *event,
                        const char *text, json_t *alert)
{
    json_t *messages = yk_records(control, YK_ALERT_QUEUE);
    const char *key = YK_KEY_OF(yk_control_next_request(control));

    if (json_object_size(messages) >= YK_ALERT_QUEUE_MAX) {
        yk_record_drop(control, YK_ALERT_QUEUE, oldest_key(control));
        queue->dropped++;
        yk_control_emit(control, YK_CONTROL_NOTE,
                        json_sprintf("alerts: %d messages are waiting; dropped the oldest",
                                     YK_ALERT_QUEUE_MAX));
    }
    json_object_set_new(messages, key, message_of(control, event, text, alert));
    yk_record_save(control, YK_ALERT_QUEUE, key);
}

void yk_alert_queue_test(struct yk_call *call, struct yk_alert_queue *queue)
{
    if (queue->test_ticket != 0) {
        yk_call_refuse(call, YK_ERROR_WAIT, "a test alert is being sent; wait for its result");
        return;
    }
    queue->test_ticket = call->ticket;
    call->ticket = 0;
}

static void answer_test(struct yk_control *control, struct yk_alert_queue *queue,
                        const char *problem)
{
    struct yk_call call = {.control = control, .ticket = queue->test_ticket};

    queue->test_ticket = 0;
    yk_call_answer(
        &call, "alert-test",
        json_pack("{s:b, s:o}", "delivered", problem[0] == 0, "text", yk_text_value(problem)));
}

void yk_alert_queue_advance(struct yk_control *control, struct yk_alert_queue *queue)
{
    const char *key = oldest_key(control);

    if (control->is_stopping && queue->test_ticket != 0) {
        answer_test(control, queue, "the control server is shutting down; try again later");
    }
    if (control->is_stopping || queue->posting != YK_POSTING_NOTHING) {
        return;
    }
    if (queue->test_ticket != 0) {
        queue->posting = YK_POSTING_TEST;
        yk_control_emit(control, YK_CONTROL_POST,
                        message_of(control, "test", "test alert; no action is needed", NULL));
    } else if (key != NULL && yk_control_is_due(control, queue->retry_at)) {
        queue->attempts = yk_text_is(key, queue->key) ? queue->attempts : 0;
        queue->key[0] = 0;
        yk_append(queue->key, sizeof queue->key, "", "%s", key);
        queue->posting = YK_POSTING_ALERT;
        yk_control_emit(control, YK_CONTROL_POST,
                        json_incref(yk_record(control, YK_ALERT_QUEUE, key)));
    }
}

static void retry_or_drop(struct yk_control *control, struct yk_alert_queue *queue,
                          const char *problem, bool is_permanent)
{
    yk_time pause = PAUSE_MIN << queue->attempts++;
    char note[YK_REFUSAL_MAX] = "";

    queue->retry_at = control->now + (pause < PAUSE_MAX ? pause : PAUSE_MAX);
    if (queue->attempts >= (is_permanent ? REJECTED_ATTEMPTS_MAX : YK_ALERT_ATTEMPTS_MAX)) {
        yk_record_drop(control, YK_ALERT_QUEUE, queue->key);
        queue->dropped++;
    }
    yk_append(note, sizeof note, "", "alerts are not delivered: %s", problem);
    if (queue->dropped > 0) {
        yk_append(note, sizeof note, " ", "(%u dropped)", queue->dropped);
    }
    yk_control_note(control, YK_NOTE_ALERTS, note);
}

void yk_alert_queue_posted(struct yk_control *control, struct yk_alert_queue *queue,
                           const char *problem, bool is_permanent)
{
    bool is_test = queue->posting == YK_POSTING_TEST;

    queue->posting = YK_POSTING_NOTHING;
    if (problem[0] == 0) {
        queue->dropped = 0;
        queue->retry_at = control->now;
        yk_control_note(control, YK_NOTE_ALERTS, "");
    }
    if (is_test) {
        answer_test(control, queue, problem);
    } else if (problem[0] == 0) {
        yk_record_drop(control, YK_ALERT_QUEUE, queue->key);
    } else {
        retry_or_drop(control, queue, problem, is_permanent);
    }
}

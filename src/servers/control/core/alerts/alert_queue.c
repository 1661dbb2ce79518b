#include "control/core/alerts/alert_queue.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/dates.h"
#include "control/core/alerts/alert_test.h"
#include "control/core/alerts/alert_text.h"
#include "control/core/alerts/destinations.h"
#include "control/core/calls/views.h"
#include "core/wire/times.h"

#define PAUSE_MIN (5 * YK_SECOND)
#define PAUSE_MAX (900 * YK_SECOND)
#define UNSENT_PAUSE_MAX (60 * YK_SECOND)
#define REJECTED_ATTEMPTS_MAX 3
#define LATE_MS (5 * YK_MINUTE_MS)

static const char *const tables[YK_MESSAGE_CHANNELS] = {[YK_CHANNEL_WEBHOOK] = "alert_queue",
                                                        [YK_CHANNEL_MAIL] = "mail_queue"};

/* ---- messages */

/* Mail has no markup, so its names stay as they are. */
static json_t *text_for(enum yk_channel channel, const char *site, const char *text)
{
    char plain[2 * YK_REFUSAL_MAX];

    if (channel == YK_CHANNEL_WEBHOOK) {
        return yk_chat_text(site, text);
    }
    snprintf(plain, sizeof plain, "%s: %s", site, text);
    return yk_text_value(plain);
}

/* It has no member "type": Mattermost gives that a meaning of its own. */
static json_t *message_of(struct yk_control *control, enum yk_channel channel, const char *event,
                          const char *text, json_t *alert)
{
    json_t *site = yk_site_settings(control);
    const char *name = yk_text_of(site, "name");
    json_t *message = json_pack("{s:i, s:s, s:o, s:s?, s:f, s:O?}", "v", 1, "event", event, "text",
                                text_for(channel, name != NULL ? name : "yoke", text), "site", name,
                                "time", (double)yk_control_wall_ms(control) / 1000, "alert", alert);

    if (channel == YK_CHANNEL_MAIL) {
        json_object_set_new(message, "id",
                            json_sprintf("%" JSON_INTEGER_FORMAT ".%016" PRIx64,
                                         yk_control_wall_ms(control), yk_rng_next(&control->rng)));
    }
    json_decref(site);
    return message;
}

static json_int_t ms_in(const json_t *object, const char *member)
{
    return (json_int_t)(json_number_value(json_object_get(object, member)) * 1000);
}

/* Returns a new copy of a queued message. Chat services show only when it has arrived. */
static json_t *copy_to_post(const struct yk_control *control, json_t *message)
{
    json_t *copy = json_copy(message);
    const json_t *alert = json_object_get(message, "alert");
    char text[5 * YK_REFUSAL_MAX] = "";

    if (json_is_object(alert) && yk_control_wall_ms(control) - ms_in(message, "time") >= LATE_MS) {
        yk_append(text, sizeof text, "", "%s (delayed message: the problem began at %s",
                  yk_text_of(message, "text"),
                  YK_LOCAL_TEXT(yk_zone_local(control->zone, ms_in(alert, "since"))));
        if (yk_text_is(yk_text_of(message, "event"), "resolved")) {
            yk_append(text, sizeof text, ", ", "and was over by %s",
                      YK_LOCAL_TEXT(yk_zone_local(control->zone, ms_in(message, "time"))));
        }
        yk_append(text, sizeof text, "", "%s)", control->zone->count == 0 ? " UTC" : "");
        json_object_set_new(copy, "text", yk_text_value(text));
    }
    return copy;
}

static json_t *waiting(const struct yk_control *control, enum yk_channel channel)
{
    return yk_records(control, tables[channel]);
}

static const char *oldest_key(const struct yk_control *control, enum yk_channel channel)
{
    return json_object_iter_key(json_object_iter(waiting(control, channel)));
}

static void make_room(struct yk_control *control, struct yk_alert_lane *lane,
                      enum yk_channel channel)
{
    while (json_object_size(waiting(control, channel)) >= YK_ALERT_QUEUE_MAX) {
        yk_record_drop(control, tables[channel], oldest_key(control, channel));
        lane->dropped++;
        if (!lane->has_overflowed) {
            lane->has_overflowed = true;
            yk_control_emit(control, YK_CONTROL_NOTE,
                            json_sprintf("alerts.%s: %d messages are waiting; dropping the oldest",
                                         yk_channel_name(channel), YK_ALERT_QUEUE_MAX));
        }
    }
}

void yk_alert_queue_add(struct yk_control *control, struct yk_alert_queue *queue, const char *event,
                        const char *text, json_t *alert)
{
    const char *key = YK_KEY_OF(yk_control_next_request(control));

    for (enum yk_channel channel = 0; channel < YK_MESSAGE_CHANNELS; channel++) {
        if (control->has_channel[channel]) {
            make_room(control, &queue->lanes[channel], channel);
            json_object_set_new(waiting(control, channel), key,
                                message_of(control, channel, event, text, alert));
            yk_record_save(control, tables[channel], key);
        }
    }
    json_decref(alert);
}

size_t yk_alert_queue_size(const struct yk_control *control)
{
    size_t size = 0;

    for (enum yk_channel channel = 0; channel < YK_MESSAGE_CHANNELS; channel++) {
        size += json_object_size(waiting(control, channel));
    }
    return size;
}

/* ---- posting */

/* A crash must not lose an alert that was sent: it would never be resolved. A database that fails
 * holds nothing back. */
static bool is_being_saved(const struct yk_control *control, const char *table, const char *key)
{
    const json_t *writing = json_object_get(control->job, "records");

    return json_object_get(control->notes, "database") == NULL &&
           (json_object_get(json_object_get(control->unsaved, table), key) != NULL ||
            json_object_get(json_object_get(writing, table), key) != NULL);
}

static void post_next(struct yk_control *control, struct yk_alert_lane *lane,
                      enum yk_channel channel)
{
    const char *key = oldest_key(control, channel);
    json_t *message = NULL;

    if (lane->test == YK_TEST_PENDING) {
        lane->posting = YK_POSTING_TEST;
        message = message_of(control, channel, "test", "test alert; no action is needed", NULL);
    } else if (key != NULL && !is_being_saved(control, tables[channel], key) &&
               yk_control_is_due(control, lane->retry_at)) {
        lane->attempts =
            yk_text_is(key, lane->key) ? lane->attempts : (struct yk_alert_attempts){0};
        snprintf(lane->key, sizeof lane->key, "%s", key);
        lane->posting = YK_POSTING_ALERT;
        message = copy_to_post(control, json_object_get(waiting(control, channel), key));
    }
    if (message != NULL) {
        yk_control_emit(control, YK_CONTROL_POST, message)->channel = channel;
    }
}

/* What was left when a channel was turned off must not be sent months later. */
static void drop_all(struct yk_control *control, enum yk_channel channel)
{
    for (const char *key; (key = oldest_key(control, channel)) != NULL;) {
        yk_record_drop(control, tables[channel], key);
        yk_control_wake_at(control, control->save_at);
    }
}

void yk_alert_queue_advance(struct yk_control *control, struct yk_alert_queue *queue)
{
    yk_alert_test_advance(control, queue);
    for (enum yk_channel channel = 0; !control->is_stopping && channel < YK_MESSAGE_CHANNELS;
         channel++) {
        struct yk_alert_lane *lane = &queue->lanes[channel];

        if (!control->has_channel[channel]) {
            drop_all(control, channel);
        } else if (lane->posting == YK_POSTING_NOTHING) {
            post_next(control, lane, channel);
        }
    }
}

/* ---- results */

/* The pause grows across messages, so that a flood of them does not repeat a rejected login until
 * the account is locked. An attempt that has sent nothing does no harm, so it is repeated within
 * the pause. False if the result is not worth a note: each new cause would be logged. */
static bool retry_or_drop(struct yk_control *control, struct yk_alert_lane *lane,
                          const struct yk_post_result *result)
{
    bool begins_pause = control->now >= lane->pause_ends_at;
    yk_time longest = result->is_unsent ? UNSENT_PAUSE_MAX : PAUSE_MAX;
    unsigned limit = result->is_permanent ? REJECTED_ATTEMPTS_MAX : YK_ALERT_ATTEMPTS_MAX;

    if (begins_pause) {
        lane->pause = yk_earlier(lane->pause == 0 ? PAUSE_MIN : 2 * lane->pause, PAUSE_MAX);
        lane->pause_ends_at = control->now + lane->pause;
    }
    lane->retry_at = control->now + yk_earlier(lane->pause, longest);
    lane->attempts.unreached += result->is_unreachable ? longest : 0;
    lane->attempts.others += !result->is_unreachable;

    bool is_last = result->is_unreachable
                       ? lane->attempts.unreached >= YK_ALERT_UNREACHED_MAX * PAUSE_MAX
                       : lane->attempts.others >= limit;

    if (is_last && json_object_get(waiting(control, result->channel), lane->key) != NULL) {
        yk_record_drop(control, tables[result->channel], lane->key);
        lane->dropped++;
    }
    return begins_pause || is_last;
}

static void forget_failures(const struct yk_control *control, struct yk_alert_lane *lane)
{
    lane->dropped = 0;
    lane->has_overflowed = false;
    lane->pause = 0;
    lane->retry_at = lane->pause_ends_at = control->now;
}

static void update_note(struct yk_control *control, struct yk_alert_queue *queue,
                        const struct yk_post_result *result)
{
    struct yk_alert_lane *lane = &queue->lanes[result->channel];
    char reasons[YK_CHANNELS * YK_REFUSAL_MAX] = "", note[sizeof reasons] = "";
    bool is_partial = true;

    lane->is_partial = result->is_partial;
    snprintf(lane->problem, sizeof lane->problem, "%s", result->problem);
    if (lane->dropped > 0) {
        yk_append(lane->problem, sizeof lane->problem, " ", "(%u dropped)", lane->dropped);
    }
    for (enum yk_channel channel = 0; channel < YK_MESSAGE_CHANNELS; channel++) {
        if (queue->lanes[channel].problem[0] != 0) {
            yk_append(reasons, sizeof reasons, "; also, ", "%s", queue->lanes[channel].problem);
            is_partial = is_partial && queue->lanes[channel].is_partial;
        }
    }
    if (reasons[0] != 0) {
        yk_append(note, sizeof note, "", "alerts are not delivered%s: %s",
                  is_partial ? " to every recipient" : "", reasons);
    }
    yk_control_note(control, YK_NOTE_ALERTS, note);
}

void yk_alert_queue_redirect(struct yk_control *control, struct yk_alert_queue *queue,
                             enum yk_channel channel)
{
    struct yk_alert_lane *lane = &queue->lanes[channel];

    lane->is_outdated = lane->posting != YK_POSTING_NOTHING;
    lane->attempts = (struct yk_alert_attempts){0};
    forget_failures(control, lane);
    if (lane->problem[0] != 0) {
        update_note(control, queue, &(struct yk_post_result){.channel = channel, .problem = ""});
    }
}

void yk_alert_queue_posted(struct yk_control *control, struct yk_alert_queue *queue,
                           const struct yk_post_result *result)
{
    struct yk_alert_lane *lane = &queue->lanes[result->channel];
    bool is_test = lane->posting == YK_POSTING_TEST;
    bool is_sent = result->problem[0] == 0 || result->is_partial;

    assert(lane->posting != YK_POSTING_NOTHING);
    lane->posting = YK_POSTING_NOTHING;
    if (lane->is_outdated) { /* a test, or a message that has failed, is posted again */
        lane->is_outdated = false;
        if (is_sent && !is_test) {
            yk_record_drop(control, tables[result->channel], lane->key);
        }
        return;
    }
    if (is_sent) {
        forget_failures(control, lane);
    }
    if (is_test) {
        yk_alert_lane_end_test(lane, result->problem, result->receipt);
    } else if (is_sent) {
        yk_record_drop(control, tables[result->channel], lane->key);
    } else if (!retry_or_drop(control, lane, result)) {
        return;
    }
    if (!is_test || result->problem[0] == 0) {
        update_note(control, queue, result);
    }
}

#include "control/core/alerts/heartbeat.h"

#include <assert.h>

#include "control/core/alerts/alert_test.h"
#include "control/core/calls/views.h"
#include "control/core/model/hosts.h"

#define INTERVAL (60 * YK_SECOND)
#define UPTIME_MIN (120 * YK_SECOND) /* a server that keeps restarting must stay silent */
#define LOG_INTERVAL YK_HOUR
#define PAUSED "the heartbeat is paused: "
#define UNTIL_DELIVERY "; it resumes when an alert or a test gets through there"

/* The agent of an appliance may run on the server's own host, so it does not count by itself. */
static bool is_cut_off(const struct yk_control *control)
{
    bool knows_device = false;

    for (struct yk_device *device = yk_table_oldest(&control->devices); device != NULL;
         device = yk_table_next(&control->devices, device)) {
        if (yk_device_is_live(control, device) && !device->is_unplugged) {
            return false;
        }
        knows_device = knows_device || !yk_is_removed(control, yk_device_id(device));
    }
    return knows_device;
}

/* Why no heartbeat may be sent; NULL: one may. */
static const char *find_obstacle(struct yk_control *control, const struct yk_alert_queue *queue)
{
    if (json_object_get(control->notes, "database") != NULL) {
        return PAUSED "the database cannot be read or written";
    }
    if (!yk_control_is_due(control, control->started_at + UPTIME_MIN)) {
        return PAUSED "the control server started less than two minutes ago";
    }
    if (is_cut_off(control)) {
        return PAUSED "no device is online";
    }
    if (queue->lanes[YK_CHANNEL_WEBHOOK].pause > 0) {
        return PAUSED "the last alert did not reach the webhook" UNTIL_DELIVERY;
    }
    if (queue->lanes[YK_CHANNEL_MAIL].pause > 0) {
        return PAUSED "the last alert was not sent by mail" UNTIL_DELIVERY;
    }
    return NULL;
}

/* A service that fails in turns would otherwise add a line to the log each minute. */
static void set_note(struct yk_control *control, struct yk_heartbeat *heartbeat, const char *text)
{
    if (yk_control_note_quietly(control, YK_NOTE_HEARTBEAT, text) &&
        control->now >= heartbeat->quiet_until &&
        control->now >= control->started_at + UPTIME_MIN) {
        heartbeat->quiet_until = control->now + LOG_INTERVAL;
        yk_control_emit(control, YK_CONTROL_NOTE, yk_text_value(text));
    }
}

void yk_heartbeat_advance(struct yk_control *control, struct yk_heartbeat *heartbeat,
                          struct yk_alert_queue *queue)
{
    struct yk_alert_lane *lane = &queue->lanes[YK_CHANNEL_HEARTBEAT];

    if (!control->has_channel[YK_CHANNEL_HEARTBEAT] || control->is_stopping) {
        set_note(control, heartbeat, "");
        return;
    }

    const char *obstacle = find_obstacle(control, queue);

    set_note(control, heartbeat, obstacle != NULL ? obstacle : lane->problem);
    if (obstacle != NULL) {
        yk_alert_lane_end_test(lane, obstacle, NULL);
    } else if (lane->posting == YK_POSTING_NOTHING &&
               (lane->test == YK_TEST_PENDING || yk_control_is_due(control, lane->retry_at))) {
        lane->posting = lane->test == YK_TEST_PENDING ? YK_POSTING_TEST : YK_POSTING_ALERT;
        lane->retry_at = control->now + INTERVAL;
        yk_control_emit(control, YK_CONTROL_POST, json_object())->channel = YK_CHANNEL_HEARTBEAT;
    }
}

void yk_heartbeat_posted(struct yk_alert_queue *queue, const struct yk_post_result *result)
{
    struct yk_alert_lane *lane = &queue->lanes[YK_CHANNEL_HEARTBEAT];

    assert(lane->posting != YK_POSTING_NOTHING);
    if (!lane->is_outdated) {
        lane->problem[0] = 0;
        yk_append(lane->problem, sizeof lane->problem, "", "%s", result->problem);
        if (lane->posting == YK_POSTING_TEST) {
            yk_alert_lane_end_test(lane, result->problem, result->receipt);
        }
    }
    lane->is_outdated = false;
    lane->posting = YK_POSTING_NOTHING;
}

/* heartbeat.h - tells an outside service once a minute that the server could raise an alert. The
 * service reports silence, so a dead site is noticed. A heartbeat is never queued or repeated. */
#pragma once

#include "control/core/alerts/alert_queue.h"

/* Zeroed at first. Its lane in the queue has when the next one is due, and the last failure. */
struct yk_heartbeat {
    yk_time quiet_until; /* a change of the note is not logged before */
};

/* Sends a heartbeat or a test if one is due, and updates the note. To be called in each step. */
void yk_heartbeat_advance(struct yk_control *control, struct yk_heartbeat *heartbeat,
                          struct yk_alert_queue *queue);
/* Handles the end of a heartbeat; see YK_CONTROL_POSTED. */
void yk_heartbeat_posted(struct yk_alert_queue *queue, const struct yk_post_result *result);

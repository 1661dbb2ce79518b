/* alert_test.h - follows a test of the channels, from the call to its answer. */
#pragma once

#include "control/core/alerts/alert_queue.h"

/* Posts a test ahead of the queue of one channel, or for YK_CHANNELS, of each that delivers
 * messages. The call is answered with the results, and logged. */
void yk_alert_test_start(struct yk_call *call, struct yk_alert_queue *queue, enum yk_channel only);
/* Does nothing if the test has ended already, as at a shutdown. */
void yk_alert_lane_end_test(struct yk_alert_lane *lane, const char *problem, const char *receipt);
/* Ends the tests that can have no result any more, and answers the call once all have ended. */
void yk_alert_test_advance(struct yk_control *control, struct yk_alert_queue *queue);

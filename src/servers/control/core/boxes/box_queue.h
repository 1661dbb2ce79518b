/* box_queue.h - requests to adopted boxes, from their call to its response and log entry.
 *
 * Each verb has a lane, and a box gets one request per lane at a time. So slow requests hold up
 * only their like, and the numbers of connections and threads are bounded. */
#pragma once

#include "control/core/access/call.h"
#include "control/core/model/box_nodes.h"

/* Takes over `arguments` and the call's ticket. */
void yk_box_queue_add(struct yk_call *call, const char *box, json_t *arguments);
bool yk_box_queue_is_idle(const struct yk_control *control, const char *box);
void yk_box_queue_job_ended(struct yk_control *control, const struct yk_box_results *results);
/* Refuses what has waited too long, and polls a running update. To be called in each step, before
 * yk_saving_advance. */
void yk_box_queue_expire(struct yk_control *control);
void yk_box_queue_free(struct yk_control *control);

/* Logs the row, and takes it over. `cause` is NULL for a success. */
void yk_box_log(struct yk_control *control, json_t *row, const char *cause);

/* monitoring.h - the snooper's state and metrics (docs/reference/monitoring-api.md), made from control's observer.
 * They show all rooms: the caller checks the rights. */
#pragma once

#include "control/core/control.h"
#include "monitor/http_view.h"
#include "net/group.h"

struct yk_monitoring {
    const struct yk_control *core;
    struct yk_group *group;
    struct yk_reception reception;
    struct yk_http_view view;
    uv_timer_t timer;
};

/* `monitoring` is zeroed; the others are borrowed until yk_monitoring_close. Returns false and fills
 * `why` on an error. */
bool yk_monitoring_open(struct yk_monitoring *monitoring, uv_loop_t *loop,
                        const struct yk_control *core, struct yk_group *group,
                        struct yk_refusal *why);
/* The memory must stay until the loop has run once more. */
void yk_monitoring_close(struct yk_monitoring *monitoring);

/* Performs YK_CONTROL_RECEIVED or YK_CONTROL_OBSERVED. */
void yk_monitoring_perform(struct yk_monitoring *monitoring,
                           const struct yk_control_effect *effect);

/* Writes the next part of control's `state` with the snooper's members added. Where both have a
 * member or a note, control's counts. Only the first part reads `state`. Returns false when there
 * is no memory. */
bool yk_monitoring_state(struct yk_monitoring *monitoring, json_t *state, FILE *out,
                         struct yk_http_making *making);
/* The same for the metrics; `http` has the server's counts. */
bool yk_monitoring_metrics(struct yk_monitoring *monitoring, const struct yk_http_counts *http,
                           FILE *out, struct yk_http_making *making);

/* alerts.h - surveys the site for problems, logs them, and raises alerts (ADR 54 and 67).
 *
 *   alerts  NUMBER: an open alert, as in its message; `silenced`: it is due to be sent again */
#pragma once

#include "control/core/access/call.h"

struct yk_alerts *yk_alerts_new(const struct yk_control_options *options);
void yk_alerts_free(struct yk_alerts *alerts);
/* To be called in each step, before yk_saving_advance and after it. */
void yk_alerts_advance(struct yk_control *control);
void yk_alerts_post(struct yk_control *control);
void yk_alerts_posted(struct yk_control *control, const struct yk_post_result *result);
/* True from a sign-in without a password until its alert is raised. Edits wait meanwhile, because
 * one could remove the alert's destination. */
bool yk_alerts_is_rescue_pending(const struct yk_control *control);

/* Calls of the API; see handlers.h. */
void yk_get_alerts(struct yk_call *call);
void yk_post_alert_test(struct yk_call *call);

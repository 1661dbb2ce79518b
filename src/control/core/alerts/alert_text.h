/* alert_text.h - the content and wording of an alert. */
#pragma once

#include "control/core/model/devices.h"

/* Returns a new alert with code, summary, remedy, host, nodes and screens. `findings` has those of
 * its nodes, as in alert_survey.h. */
json_t *yk_alert_describe(struct yk_control *control, json_t *findings);
/* Write the sentence for its start, and for its end. `remaining` lists the IDs of its nodes that
 * still have a problem. */
void yk_alert_start_text(char out[YK_REFUSAL_MAX], const json_t *alert);
void yk_alert_end_text(char out[YK_REFUSAL_MAX], const json_t *alert, const json_t *remaining);
/* Returns the new string "SITE: TEXT", in which no name can be a mention or a disguised link. */
json_t *yk_chat_text(const char *site, const char *text);

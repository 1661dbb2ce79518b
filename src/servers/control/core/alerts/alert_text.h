/* alert_text.h - the content and wording of an alert. */
#pragma once

#include "control/core/alerts/reports.h"

#define YK_ALL_OFFLINE_REMEDY \
    "check the devices' power, then the network switch, and the server's network cable and clock"

#define YK_ALERTS "alerts" /* the table; see alerts.h */

/* Returns a new alert with code, summary, remedy, host, nodes and screens, and with `subject` if
 * it is not about nodes. All members of the report must be failing. */
json_t *yk_alert_describe(struct yk_control *control, const struct yk_problem_report *report);
/* Returns a new item for `nodes` or `screens`. */
json_t *yk_alert_node(const struct yk_control *control, const char *id);
/* Returns a new list with the keys of the problems that an alert stands for. */
json_t *yk_alert_keys(const json_t *alert);
/* Write the sentence for its start, and for its end. `remaining` lists the IDs of its nodes that
 * still have a problem. */
void yk_alert_start_text(char out[YK_REFUSAL_MAX], const json_t *alert);
void yk_alert_end_text(char out[YK_REFUSAL_MAX], const struct yk_control *control,
                       const json_t *alert, const json_t *remaining);
/* Returns the new string "SITE: TEXT", in which no name can be a mention or a disguised link. */
json_t *yk_chat_text(const char *site, const char *text);

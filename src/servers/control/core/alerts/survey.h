/* survey.h - finds what is wrong now, and notes it in the tracker. */
#pragma once

#include "control/core/alerts/tracker.h"

#define YK_SURVEY_KEY_SIZE 96

/* node_survey.c: the nodes that are to blame, by the shared verdict. With `waits_for_screen`, an
 * offline or dark source that no switched-on screen shows is marked as unneeded. If the server has
 * lost its link, that is the problem. */
void yk_survey_nodes(struct yk_control *control, struct yk_tracker *tracker, bool waits_for_screen);
/* wall_survey.c: video walls that lack a tile. */
void yk_survey_walls(struct yk_control *control, struct yk_tracker *tracker);
/* schedule_survey.c: runs that have failed, are incomplete, or wait for a dead site. `after` is the
 * delay of alerts. */
void yk_survey_schedules(struct yk_control *control, struct yk_tracker *tracker, yk_time after);
/* server_survey.c: the server's notes that need a person. */
void yk_survey_server(struct yk_control *control, struct yk_tracker *tracker);

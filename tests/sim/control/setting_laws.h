/* setting_laws.h - what must hold for settings in every run of the simulator. Each account sets
 * values of its own, so a value on the wire tells who asked for it. */
#pragma once

#include "unit/control_rig.h"

#define ROTATION_OF_ADMIN 90
#define ROTATION_OF_OTHERS 270
#define VOLUME_OF_VIEWER 99
#define VOLUME_OF_ROOM_OPERATOR 11

void setting_laws_begin(void);
void setting_laws_heard(const struct yk_frame *frame);

/* The others return the law that is broken, or NULL. */

/* Sets `screen` if control has sent settings. */
const char *setting_laws_sent(const struct yk_frame *frame, struct yk_id *screen);
const char *setting_laws_result(const json_t *line);
/* For the view of a screen, when all is quiet. */
const char *setting_laws_end(const json_t *screen);

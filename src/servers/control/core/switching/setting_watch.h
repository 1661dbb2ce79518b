/* setting_watch.h - follows a saved setting until its device has had time to refuse it. A node
 * confirms a setting when it has saved it, and only then commands its receiver or display. */
#pragma once

#include "control/core/switching/switch.h"

/* Watches these keys of a line, which the node has confirmed. NULL ends the watch of the keys. */
void yk_settings_watch(struct yk_control *control, struct yk_device *screen, yk_setting_set keys,
                       struct yk_switch_line *line);
/* Corrects the watched lines. To be called for each announcement, before it confirms new keys: the
 * faults in that announcement are still those of the previous values. */
void yk_settings_review_watched(struct yk_control *control, struct yk_device *screen,
                                const struct yk_peer *peer);
/* Ends the watch of a channel change that its tuner has taken or refused. To be called for each
 * announcement, after it has confirmed new keys. */
void yk_settings_review_channel(struct yk_control *control, struct yk_device *source,
                                const struct yk_peer *peer);

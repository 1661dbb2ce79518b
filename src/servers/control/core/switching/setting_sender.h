/* setting_sender.h - brings settings to a node. Only its announcement confirms them. All that is
 * unconfirmed travels in one event, so the traffic does not grow with the rate of requests. */
#pragma once

#include "control/core/switching/switch.h"

/* Sends the settings of an admitted line with new stamps. In a dry run it only gets the result that
 * would come. */
void yk_settings_submit(struct yk_switch_line *line);
/* Sends values that no line waits for, with the stamps that they have. */
void yk_settings_ask(struct yk_control *control, struct yk_device *device,
                     const struct yk_settings *values);
/* Like yk_settings_ask for these keys, but they go out with the next yk_settings_advance. */
void yk_settings_enqueue(struct yk_control *control, struct yk_device *device,
                         const struct yk_settings *values, yk_setting_set keys);
/* Sends one extra copy of the unconfirmed values; there must be some. */
void yk_settings_send_asked(struct yk_control *control, const struct yk_device *device);
/* Does what is due. */
void yk_settings_advance(struct yk_control *control, struct yk_device *device);
/* Gives up these keys, as when the device is removed. */
void yk_settings_abandon(struct yk_control *control, struct yk_device *device, yk_setting_set keys);

/* Handles a `set` event of another sender. */
void yk_settings_overhear(struct yk_control *control, const struct yk_frame *frame);
/* Handles an announcement, and restores the settings that the node has lost. Returns the keys that
 * it confirms for a sender other than control. */
yk_setting_set yk_settings_announced(struct yk_control *control, struct yk_device *device,
                                     const struct yk_peer *peer);

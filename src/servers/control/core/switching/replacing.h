/* replacing.h - removes a dead device, or gives its place to another one. */
#pragma once

#include "control/core/access/call.h"

/* Refuses the call unless the device is known to be offline. */
bool yk_check_offline(struct yk_call *call, const struct yk_device *device);
/* Puts the removal among the call's changes, and what has to be switched then into its `lines`.
 * `successor` gets the place of `gone` instead of its own; NULL: nobody does. False: refused. */
bool yk_hand_over(struct yk_call *call, const struct yk_device *gone,
                  const struct yk_device *successor);
/* To be called when a port, or any other device or NULL, goes or loses its link. Its computer still
 * shows the same desktop, so it does not return to all rooms. */
void yk_keep_computer_withheld(struct yk_call *call, const struct yk_device *port);
/* Only puts `successor`, an ID or NULL, in the place of `gone` in all rooms. */
void yk_hand_over_rooms(struct yk_call *call, const struct yk_device *gone, const char *successor);
/* Takes the source out of its rooms, and offers it in all. */
void yk_choose_all_rooms(struct yk_call *call, const struct yk_device *source);
/* Switches the call's `lines`, once its changes count. */
void yk_hand_over_finish(struct yk_call *call);
/* Instead of that, adds {SCREEN: bits} of the settings that it would refuse to `refused`. */
void yk_hand_over_check(struct yk_call *call, json_t *refused);

/* True from a device's replacement until it returns as a new device. */
bool yk_has_successor(const struct yk_control *control, const char *id);
/* The agent of a removed appliance goes on announcing itself. True while it has to be ignored:
 * until the appliance works again, or the node drives another one. */
bool yk_stays_replaced(struct yk_control *control, const struct yk_peer *peer);

/* device_status.h - how a device is doing, from its announcements and from what control has asked
 * of it. Views, results and alerts all use these, so that they agree. */
#pragma once

#include "control/core/model/devices.h"

/* True while a silent node may just not have announced itself yet, so that it must not be called
 * offline: shortly after the start, and after the network's return. */
bool yk_is_awaited(const struct yk_control *control, const struct yk_id *id);
/* Like yk_verdict_of, but also for a device that was not heard since the start. */
struct yk_node_verdict yk_device_verdict(const struct yk_control *control,
                                         const struct yk_device *device);
/* See yk_fallback_of. */
const struct yk_id *yk_device_fallback(const struct yk_control *control,
                                       const struct yk_device *screen);
/* Corrects the power in `values` where the display reports something else, as after the use of its
 * remote control. `auto` stays. */
void yk_device_read_back(const struct yk_control *control, const struct yk_device *screen,
                         struct yk_settings *values);
/* Replaces the volume with the one that an appliance last reported, if it announces one. */
void yk_device_read_volume(const struct yk_device *screen, struct yk_settings *values);
/* Replaces the TV channel with the one that the source is changing to, or else with the one that it
 * reports. False: that is not known, and `values` has none. */
bool yk_device_read_channel(const struct yk_control *control, const struct yk_device *source,
                            struct yk_settings *values);
/* Records the network that an announcement came from. */
void yk_device_note_place(struct yk_control *control, struct yk_device *device,
                          const struct yk_peer *peer);
/* True while a change of the source's channel waits for its result. */
bool yk_device_is_tuning(const struct yk_control *control, const struct yk_device *source);
/* Notes that a node has announced something else, or has come or gone. */
void yk_device_heard_change(struct yk_control *control, const struct yk_id *id);
/* Updates `fault` of all devices, since a change of one node can alter the verdicts on others. One
 * pass covers all changes of a short time. To be called in each step. */
void yk_devices_review(struct yk_control *control);
/* Passes on the changes that the last call of the observer has reported. */
void yk_control_observed(struct yk_control *control);

/* outages.h - the problem groups of control's devices (diagnosis/problem_group.h), including those
 * that were not heard since the start. It implements yk_control_problem_group.
 *
 * Views read `outage` of struct yk_device, and only this module writes it. Each change publishes
 * the device and its screens, so events and a fresh state have the same groups. */
#pragma once

#include "control/core/model/devices.h"
#include "diagnosis/problem_group.h"

/* Describes a device for yk_problem_group_of, with `fault` as its own. */
struct yk_suspect yk_device_suspect(const struct yk_device *device, enum yk_fault fault);

/* Records the network and the host that an announcement came from. */
void yk_outages_note_place(struct yk_control *control, struct yk_device *device,
                           const struct yk_peer *peer);
/* To be called after each call of the observer that can change a node's presence. */
void yk_outages_observed(struct yk_control *control);
/* To be called after the records were loaded. */
void yk_outages_loaded(struct yk_control *control);
/* To be called before a device is removed. */
void yk_outages_forget(struct yk_control *control, struct yk_device *device);

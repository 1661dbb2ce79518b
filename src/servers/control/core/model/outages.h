/* outages.h - the problem groups of control's devices (diagnosis/problem_group.h), including those
 * that were not heard since the start. It implements yk_control_problem_group. */
#pragma once

#include "control/core/model/devices.h"
#include "diagnosis/problem_group.h"

/* Describes a device for yk_problem_group_of, with `fault` as its own. */
struct yk_suspect yk_device_suspect(const struct yk_device *device, enum yk_fault fault);

/* Records the network and the host that an announcement came from. */
void yk_outages_note_place(struct yk_control *control, struct yk_device *device,
                           const struct yk_peer *peer);

/* author.h - version authors for control's operations (docs/protocol.md#versions).
 *
 * An author is "control-HOST-" and a hash of this run's secret, the device's serial number and the
 * version counter. A device never gets the same counter twice in a run, so every author is fresh,
 * and control recognizes its own versions without keeping a list of them. */
#pragma once

#include "control/core/model/devices.h"

/* Returns the version for a new operation. `counter` must be above the screen's last one. */
struct yk_version yk_author_new_version(const struct yk_control *control, struct yk_device *screen,
                                        uint64_t counter);
/* True when this run of control created the version for this screen, which may be NULL. */
bool yk_author_is_ours(const struct yk_control *control, const struct yk_device *screen,
                       const struct yk_version *version);

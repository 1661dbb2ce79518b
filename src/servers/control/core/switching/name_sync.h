/* name_sync.h - keeps the name that a device has in control and its `name` setting equal. The newer
 * stamp wins. The keyboard of a desk or a computer is named after it, unless its stored name differs
 * from its `derived_name`. */
#pragma once

#include "control/core/access/call.h"

/* Stores a name, or NULL for the node's own, among the call's changes. */
void yk_name_give(struct yk_call *call, const struct yk_device *device, const char *name);
/* Sends the stored name, or takes over a newer one. To be called when either may have changed. */
void yk_name_sync(struct yk_control *control, struct yk_device *device);
/* Logs that the device was renamed past control. It owns `who`. */
void yk_name_log(struct yk_control *control, const struct yk_device *device, json_t *who,
                 const char *earlier);
/* Names the device after its ID if another one has its name. */
void yk_name_yield(struct yk_control *control, struct yk_device *device);
/* Removes the stored name of a device that has a settings record. Sends nothing to its node. */
void yk_name_forget(struct yk_control *control, struct yk_device *device);

/* link_view.h - the members of a device's view that tie it to others: `follows`, `belongs`,
 * `desk_part` and `desk`. */
#pragma once

#include "control/core/model/rights.h"

void yk_link_view(const struct yk_rights *rights, const struct yk_device *device, json_t *view);

/* service.h - a box's network service. It has no privileges, and passes requests to admin.h. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"

/* Runs until a signal ends the process. Returns only if it cannot start. */
bool yk_box_service_run(struct yk_refusal *why);
